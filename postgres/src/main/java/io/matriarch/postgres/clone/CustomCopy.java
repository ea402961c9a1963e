package io.matriarch.postgres.clone;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.port.LocalState;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.CopySource;
import io.matriarch.postgres.server.ExternalDirectories;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.sql.ConnInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A copy by a program of the operator's, called as such programs have always been. */
final class CustomCopy {
    private final Supplier<Installation> installation;
    private final MemberFiles memberFiles;
    private final CopySource source;
    private final CopyTarget target;

    CustomCopy(
            Supplier<Installation> installation,
            MemberFiles memberFiles,
            CopySource source,
            CopyTarget target) {
        this.installation = installation;
        this.memberFiles = memberFiles;
        this.source = source;
        this.target = target;
    }

    /**
     * @return why it failed; empty if the copy is whole
     */
    Optional<String> make(String method) throws IOException {
        PostgresConfig config = installation.get().config();
        List<String> words = words(method);
        // An existing directory is not given up for a program that is not there.
        Optional<String> missing = Commands.missing(words.get(0));
        if (missing.isPresent()) {
            return missing;
        }
        if (config.methodFlag(method, PostgresConfig.KEEP_DATA)) {
            target.keep();
        } else {
            target.empty();
        }
        ExternalDirectories external = memberFiles.unfinished().external();
        if (installation.get().directory().look().kind() == LocalState.DataDirectory.EMPTY) {
            external.emptyFormer();
            memberFiles.unfinished().outside(source.tablespaces());
        }
        Commands.Result result = target.run(method, words, source);
        if (result.ok()) {
            external.restoreWalLink();
        }
        return CopyTarget.failure(result, result.output().isBlank() ? "" : result.lastLine());
    }

    private List<String> words(String method) {
        PostgresConfig config = installation.get().config();
        Map<String, Object> section =
                new LinkedHashMap<>(config.methodSections().getOrDefault(method, Map.of()));
        Object command = section.remove("command");
        boolean noParams = config.methodFlag(method, PostgresConfig.NO_PARAMS);
        if (noParams) {
            section.keySet().removeAll(PostgresConfig.METHOD_FLAGS);
        }
        List<String> words =
                new ArrayList<>(ShellWords.split(command == null ? method : command.toString()));
        if (words.isEmpty()) {
            throw new IllegalArgumentException("its command is empty");
        }
        section.forEach(
                (key, value) -> words.add("--" + key + "=" + ReplicaCreator.argument(value)));
        if (!noParams) {
            String connection = ConnInfo.write(source.connection(), PostgresFeature.TESTED.last());
            words.add("--scope=" + installation.get().setup().scope());
            words.add("--role=replica");
            words.add("--datadir=" + config.dataDir());
            words.add("--connstring=" + connection);
        }
        return words;
    }
}
