package io.matriarch.cli.command;

import io.matriarch.cli.client.GlobalOptions;
import io.matriarch.cli.client.Surroundings;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The tool itself: what precedes the command. */
@Command(
        description = "Inspect and manage a Matriarch cluster.",
        synopsisHeading = "Usage: ",
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Success. With --no-strict-exit, or under the name patronictl, also used"
                    + " in place of 3 and 4.",
            "1:Error, declined confirmation, end of input at a prompt, or a problem"
                    + " found by check.",
            "2:Invalid command line.",
            "3:The operation was refused or failed.",
            "4:The result is unknown, or the output may be out of date."
        })
public final class RootCommand implements Callable<Integer> {
    /** In the order of the help. */
    private static final List<Class<? extends CtlCommand>> COMMANDS =
            List.of(
                    ApplyCommand.class,
                    BackupCommand.class,
                    BackupIfDueCommand.class,
                    CheckCommand.class,
                    DemoteClusterCommand.class,
                    DsnCommand.class,
                    EditConfigCommand.class,
                    ExplainCommand.class,
                    FailoverCommand.class,
                    FlushCommand.class,
                    GenerateCommand.class,
                    HistoryCommand.class,
                    ListCommand.class,
                    ListBackupsCommand.class,
                    MayStopCommand.class,
                    PatchCommand.class,
                    PauseCommand.class,
                    PromoteClusterCommand.class,
                    QueryCommand.class,
                    RaftCommand.class,
                    ReinitCommand.class,
                    ReloadCommand.class,
                    RemoveCommand.class,
                    RestartCommand.class,
                    RestoreCommand.class,
                    ResumeCommand.class,
                    ShowConfigCommand.class,
                    SwitchoverCommand.class,
                    TopologyCommand.class,
                    UpgradeCommand.class,
                    VersionCommand.class);

    private final Surroundings surroundings;

    @Mixin private GlobalOptions options;

    @CommandLine.Option(
            names = "--help",
            usageHelp = true,
            description = "Show this help and exit.")
    private boolean help;

    @CommandLine.Option(
            names = "--version",
            versionHelp = true,
            description = "Show the version and exit.")
    private boolean version;

    @Spec private CommandSpec spec;

    public RootCommand(Surroundings surroundings) {
        this.surroundings = surroundings;
    }

    /**
     * The tool with those commands that the arguments may mean, or with all of them. The library
     * reads every option of each command that it is given, which takes longer than a listing.
     */
    public CommandLine line(List<String> arguments) {
        CommandLine line = new CommandLine(this);
        line.getCommandSpec()
                .versionProvider(() -> new String[] {VersionCommand.ownVersion(surroundings)});
        List<Class<? extends CtlCommand>> meant =
                COMMANDS.stream().filter(type -> arguments.contains(name(type))).toList();
        boolean all =
                meant.isEmpty() && !arguments.contains("--version") || arguments.contains("--help");
        (all ? COMMANDS : meant).forEach(line::addSubcommand);
        Optional.ofNullable(line.getSubcommands().get("generate"))
                .ifPresent(generate -> addSubcommands(generate, arguments, all));
        return line;
    }

    /** In {@code generate haproxy cluster}, the last word is a cluster's name and no subcommand. */
    private static void addSubcommands(CommandLine generate, List<String> arguments, boolean all) {
        for (Class<?> type : GenerateCommand.SUBCOMMANDS) {
            if (all
                    || Collections.indexOfSubList(arguments, List.of("generate", name(type)))
                            >= 0) {
                generate.addSubcommand(type);
            }
        }
    }

    static String name(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    Surroundings surroundings() {
        return surroundings;
    }

    public GlobalOptions options() {
        return options;
    }

    /** No command: the help. */
    @Override
    public Integer call() {
        surroundings.console().line(spec.commandLine().getUsageMessage().stripTrailing());
        return 0;
    }
}
