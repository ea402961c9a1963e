package io.matriarch.postgres;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.bootstrap.RestoreTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A member in a Java machine of its own, so that it can be killed in the middle of its work. */
public final class DoomedMember {
    private DoomedMember() {}

    public static Process bootstraps(Path base, String name, String postBootstrap)
            throws IOException {
        return start(List.of(base.toString(), name, "", postBootstrap));
    }

    /** Its initdb fills the data directory, and then does not exit. */
    public static Process hangsInInitdb(Path base, String name) throws IOException {
        Path initdb = base.resolve("hanging-initdb");
        Files.writeString(
                initdb,
                "#!/bin/sh\n'%s' \"$@\" && exec sleep 120\n".formatted(CachedInitdb.program()));
        Files.setPosixFilePermissions(initdb, PosixFilePermissions.fromString("rwxr-xr-x"));
        return start(initdb.toString(), List.of(base.toString(), name, "", ""));
    }

    /** Up to the restore point {@code before}. */
    public static Process restores(Path base, String name, String command, String restoreCommand)
            throws IOException {
        return start(List.of(base.toString(), name, "", "", command, restoreCommand));
    }

    public static Process copies(Path base, String name, Node source, List<String> options)
            throws IOException {
        List<String> arguments = new ArrayList<>(List.of(base.toString(), name, source.url(), ""));
        arguments.addAll(options);
        return start(arguments);
    }

    private static Process start(List<String> arguments) throws IOException {
        return start(CachedInitdb.program(), arguments);
    }

    private static Process start(String initdb, List<String> arguments) throws IOException {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        words.add("-D" + CachedInitdb.PROPERTY + "=" + initdb);
        words.addAll(List.of("-cp", System.getProperty("java.class.path")));
        words.add(DoomedMember.class.getName());
        words.addAll(arguments);
        return new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(new File(arguments.get(0), arguments.get(1) + ".out"))
                .start();
    }

    /**
     * The directory, the name, the source's URL, post_bootstrap, options of pg_basebackup; without
     * a source the command of a custom method and its restore_command.
     */
    public static void main(String[] arguments) throws IOException {
        List<String> words = List.of(arguments);
        Node node = new Node(Path.of(words.get(0)), words.get(1));
        String url = words.get(2);
        node.postBootstrap = Optional.of(words.get(3)).filter(command -> !command.isEmpty());
        node.copyOptions = words.subList(4, words.size());
        if (url.isEmpty() && words.size() > 4) {
            node.method = RestoreTest.method(words.get(4), words.get(5));
        }
        node.useSlots = false;
        node.postgres.close();
        node.open();
        System.out.println(
                node.run(
                        url.isEmpty()
                                ? new PostgresAction.Bootstrap()
                                : new PostgresAction.Clone(
                                        Node.member("a", url, Role.PRIMARY),
                                        true,
                                        new Upstream("a", url))));
        System.exit(0);
    }
}
