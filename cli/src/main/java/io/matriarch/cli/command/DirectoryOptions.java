package io.matriarch.cli.command;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.Renewal;
import io.matriarch.cli.terminal.CtlError;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of the commands that write a cluster's files again. */
final class DirectoryOptions {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The directory that generate cluster has created.")
    Path path;

    @Option(
            names = "--overwrite",
            description = "Replace configuration files that were edited by hand.")
    boolean overwrite;

    @Option(
            names = "--renew-certificates",
            description =
                    "Replace all keys and certificates except the CA's, even if they do not expire soon.")
    private boolean certificates;

    @Option(
            names = "--add-ca",
            description = "Begin to replace the CA: create a new one, and trust both.")
    private boolean addCa;

    @Option(
            names = "--switch-ca",
            description =
                    "Issue all certificates from the new CA. All clients must trust it by now.")
    private boolean switchCa;

    @Mixin private CertificateValidity validity;

    ClusterDirectory open(Clock clock) {
        return validity.open(path, clock);
    }

    Renewal renewal(boolean dropOldCa) {
        Map<Renewal, Boolean> options =
                Map.of(
                        Renewal.CERTIFICATES,
                        certificates,
                        Renewal.ADD_CA,
                        addCa,
                        Renewal.SWITCH_CA,
                        switchCa,
                        Renewal.DROP_OLD_CA,
                        dropOldCa);
        List<Renewal> given = options.keySet().stream().filter(options::get).toList();
        if (given.size() > 1) {
            throw new CtlError("Use only one of the options for certificates and the CA at a time");
        }
        return given.isEmpty() ? Renewal.NONE : given.get(0);
    }
}
