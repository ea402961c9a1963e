package io.matriarch.daemon.wiring;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;

import io.matriarch.engine.codec.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Keeps other users from reading a configuration file that has a password. */
final class ConfigFileMode {
    private static final Pattern SECRET =
            Pattern.compile("(?m)^[^#\\n]*(password|token|auth_data)['\"]? *[:=] *[^\\s#]");

    private ConfigFileMode() {}

    /**
     * @param path a file, or a directory of YAML files
     * @return a warning for each file that was readable for every user
     */
    static List<String> restrict(Path path) {
        if (!Files.isDirectory(path)) {
            return restrictFile(path).stream().toList();
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> file.toString().matches(".*\\.ya?ml"))
                    .flatMap(file -> restrictFile(file).stream())
                    .toList();
        } catch (IOException e) {
            return List.of(
                    "could not list directory \"%s\": %s".formatted(path, FileErrors.reason(e)));
        }
    }

    private static Optional<String> restrictFile(Path file) {
        try {
            if (!Files.isRegularFile(file)
                    || !isReadableForAll(file.toRealPath())
                    || !SECRET.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .find()) {
                return Optional.empty();
            }
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
            mode.removeIf(permission -> permission.name().startsWith("OTHERS_"));
            Files.setPosixFilePermissions(file, mode);
            return Optional.of(
                    "file \"%s\" has a password, and was readable for every user; removed that permission"
                            .formatted(file));
        } catch (IOException e) {
            return Optional.of(
                    "could not keep other users from reading the passwords in file \"%s\": %s; give it the daemon's group and mode 0640"
                            .formatted(file, FileErrors.reason(e)));
        }
    }

    private static boolean isReadableForAll(Path file) throws IOException {
        for (Path parent = file.getParent(); parent != null; parent = parent.getParent()) {
            if (!Files.getPosixFilePermissions(parent).contains(OTHERS_EXECUTE)) {
                return false;
            }
        }
        return Files.getPosixFilePermissions(file).contains(OTHERS_READ);
    }
}
