package io.matriarch.cli.command;

import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.Section;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of {@code generate cluster} that writes the section {@code backup}. */
final class BackupOptions {
    @Option(
            names = "--backup",
            paramLabel = "HOST[:/DIR]|/DIR",
            description =
                    "Back up with pgBackRest to a repository host, or to a directory that all members share. For S3, edit cluster.yml.")
    private Optional<String> target = Optional.empty();

    Optional<Section> section() {
        return target.map(BackupSection::of);
    }
}
