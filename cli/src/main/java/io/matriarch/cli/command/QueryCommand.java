package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Sessions;
import io.matriarch.cli.flow.MemberQuery;
import io.matriarch.cli.flow.QueryResult;
import io.matriarch.cli.generate.SuperuserLogin;
import io.matriarch.cli.option.OneMember;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.option.OutputFormat;
import io.matriarch.cli.option.Watching;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Format;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.codec.FileErrors;
import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.value.EncodedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "query", description = "Run SQL on a member (default: the leader).")
final class QueryCommand extends CtlCommand {
    private static final String STDIN = "-";

    @Mixin private OptionalCluster cluster;
    @Mixin private OneMember member;
    @Mixin private Watching watching;

    @Option(
            names = "--format",
            paramLabel = "pretty|tsv|json|yaml|yml",
            converter = OutputFormat.Word.class,
            description = "Output format (default: tsv).")
    private Format format = Format.TSV;

    @Option(
            names = "--delimiter",
            paramLabel = "TEXT",
            description = "Column separator for tsv (default: tab).")
    private String delimiter = "\t";

    @Option(
            names = {"-c", "--command"},
            paramLabel = "SQL",
            description = "SQL to run.")
    private String command;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Read the SQL from a file. Use - for standard input.")
    private String file;

    @Option(
            names = {"-U", "--username"},
            paramLabel = "NAME",
            description = "Database user (default: PGUSER, then the operating system user).")
    private String username;

    @Option(
            names = "--password",
            description = "Prompt for the password (default: use PGPASSWORD or the password file).")
    private boolean password;

    @Option(
            names = "--superuser",
            description =
                    "Log in as the superuser of cluster.yml or of a member's file, to the database postgres by default. Without such a file, use your own credentials.")
    private boolean superuser;

    @Option(
            names = {"-d", "--dbname"},
            paramLabel = "NAME",
            description = "Database to connect to (default: PGDATABASE, then the user name).")
    private String database;

    @Override
    Verdict act() throws InterruptedException {
        member.check();
        String sql = sql();
        MemberQuery query = query();
        try (CtlSession session = open(cluster.name())) {
            return watching.append(
                    surroundings(),
                    () -> {
                        QueryResult result = query.run(session.current().view(), member, sql);
                        console().line(result.text(format, delimiter));
                        return result.verdict();
                    });
        }
    }

    private MemberQuery query() {
        if (superuser && (username != null || password)) {
            throw new CtlError("--superuser cannot be used with --username or --password");
        }
        Optional<Credentials> login = superuser ? configuredSuperuser() : Optional.empty();
        if (login.isPresent()) {
            return MemberQuery.asSuperuser(
                    surroundings(), login.get(), Optional.ofNullable(database));
        }
        return new MemberQuery(
                surroundings(),
                Optional.ofNullable(username),
                password ? Optional.of(console().secret("Password")) : Optional.empty(),
                Optional.ofNullable(database));
    }

    private Optional<Credentials> configuredSuperuser() {
        Sessions sessions = surroundings().sessions();
        return sessions.file(options())
                .flatMap(SuperuserLogin::of)
                .or(() -> sessions.superuser(options(), cluster.name()));
    }

    private String sql() {
        if (file == null && command == null) {
            throw new CtlError("You need to specify either --command or --file");
        }
        if (file != null && command != null) {
            throw new CtlError("--file and --command are mutually exclusive options");
        }
        if (command != null) {
            return command;
        }
        try {
            return file.equals(STDIN) ? console().rest() : EncodedText.read(Path.of(file));
        } catch (IOException e) {
            throw new CtlError("Could not read file \"" + file + "\": " + FileErrors.reason(e), e);
        }
    }
}
