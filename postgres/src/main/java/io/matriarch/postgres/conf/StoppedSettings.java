package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.NativeText;
import io.matriarch.postgres.server.Installation;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parameters as the stopped server would take them, whichever of its files they stand in. */
public final class StoppedSettings {
    private static final Logger log = LoggerFactory.getLogger(StoppedSettings.class);

    private final Supplier<Installation> installation;
    private final ConfigFiles files;

    public StoppedSettings(Supplier<Installation> installation, ConfigFiles files) {
        this.installation = installation;
        this.files = files;
    }

    /**
     * Empty if it is not set. Fails if PostgreSQL does not tell, or if the value cannot be decoded.
     */
    public Optional<String> get(String name) throws IOException {
        return Optional.of(NativeText.requireIntact(name, read(name)))
                .filter(value -> !value.isEmpty());
    }

    private String read(String name) throws IOException {
        Commands.Result result =
                installation
                        .get()
                        .runTool(
                                "postgres",
                                List.of(
                                        "-D",
                                        installation.get().config().dataDir(),
                                        "-C",
                                        name,
                                        "--config-file=" + files.configured(),
                                        // What it has to say of its files would be read as the
                                        // value.
                                        "-c",
                                        "log_min_messages=fatal"));
        if (!result.ok()) {
            throw new IOException(
                    "could not read parameter \""
                            + name
                            + "\" with postgres -C: "
                            + result.lastLine());
        }
        return result.output().trim();
    }

    /** The same for a setting that one can do without. It may have been decoded with a loss. */
    public Optional<String> known(String name) {
        try {
            return Optional.of(read(name)).filter(value -> !value.isEmpty());
        } catch (IOException e) {
            log.warn("{}", ErrorText.of(e));
            return Optional.empty();
        }
    }
}
