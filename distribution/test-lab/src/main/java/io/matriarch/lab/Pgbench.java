package io.matriarch.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** PostgreSQL's own load, as the superuser of a cluster. */
public final class Pgbench {
    private Pgbench() {}

    /**
     * Runs it to its end.
     *
     * @param port where the primary listens, or a cable to it
     * @param options all but those of the connection
     * @return what it said
     * @throws LabException if it failed
     */
    public static String run(Lab lab, int port, List<String> options)
            throws LabException, IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add("env");
        command.add("PGPASSWORD=" + lab.password());
        command.add(lab.binaries().postgres().resolve("pgbench").toString());
        command.addAll(List.of("-h", "127.0.0.1", "-p", Integer.toString(port), "-U", "postgres"));
        command.addAll(options);
        command.add("postgres");
        Path said = lab.directory().resolve("pgbench.log");
        Files.deleteIfExists(said);
        int code = lab.startBeside(command, "pgbench.log").waitFor();
        String text = Files.readString(said);
        if (code != 0) {
            throw new LabException("pgbench failed: " + text.trim());
        }
        return text;
    }
}
