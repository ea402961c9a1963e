package io.matriarch.daemon.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A systemd unit. */
record Unit(String name) {
    static final Unit DAEMON = new Unit("matriarch");
    static final Path DIRECTORY = Path.of("/etc/systemd/system");

    /** Such as {@code enable --now}. */
    void control(String... verb) throws IOException {
        Program.of("systemctl", "--quiet").with(List.of(verb)).with(List.of(name)).output();
    }

    static void reloadAll() throws IOException {
        Program.of("systemctl", "daemon-reload").output();
    }

    /** Starts or restarts it. The error has the end of its journal. */
    void launch(String verb) throws IOException {
        if (!Program.of("systemctl", verb, name).run().ok()) {
            throw failure();
        }
    }

    IOException failure() throws IOException {
        return new IOException(name + " has failed: " + journal(15));
    }

    String journal(int lines) throws IOException {
        return Program.of(
                        "journalctl",
                        "--unit",
                        name,
                        "--boot",
                        "--lines",
                        "" + lines,
                        "--output",
                        "cat")
                .output();
    }

    /** Each of these has a value, which is empty text if the unit lacks it. */
    Map<String, String> properties(String... names) throws IOException {
        String text =
                Program.of("systemctl", "show", "--property", String.join(",", names), name)
                        .run()
                        .output();
        return Stream.of(names)
                .collect(
                        Collectors.toMap(
                                it -> it,
                                it -> String.join("\n", TextFiles.find("^" + it + "=(.*)", text))));
    }

    String property(String property) throws IOException {
        return properties(property).get(property);
    }

    /** Empty if it does not run. */
    Optional<Long> mainPid() throws IOException {
        return pid(property("MainPID"));
    }

    static Optional<Long> pid(String property) {
        return Optional.of(property).filter(it -> it.matches("[1-9]\\d*")).map(Long::valueOf);
    }

    /** Such as {@code enabled} or {@code masked}. */
    String fileState() throws IOException {
        return Program.of("systemctl", "is-enabled", name).run().output().strip();
    }

    /** Whether it runs now, and after a reboot. */
    boolean isOn() throws IOException {
        return Program.of("systemctl", "--quiet", "is-active", name).run().ok()
                && fileState().equals("enabled");
    }
}
