package io.matriarch.benchmark.load;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.Pgbench;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** PostgreSQL's own load generator against one member. */
final class PgBench {
    private static final Pattern RATE = Pattern.compile("(?m)^tps = ([0-9.]+)");
    private static final int SCALE = 10;

    private final Lab lab;
    private final LabMember member;
    private final int clients;

    /**
     * One run.
     *
     * @param rate transactions a second
     * @param tailMillis the time within which 99 of 100 were answered
     */
    record Run(double rate, double tailMillis) {}

    PgBench(Lab lab, LabMember member, int clients) {
        this.lab = lab;
        this.member = member;
        this.clients = clients;
    }

    void fill() throws LabException, IOException, InterruptedException {
        pgbench(List.of("-i", "-s", Integer.toString(SCALE), "-q"));
    }

    Run run(int seconds) throws LabException, IOException, InterruptedException {
        Path log = lab.directory().resolve("transactions");
        String said =
                pgbench(
                        List.of(
                                "-c",
                                Integer.toString(clients),
                                "-j",
                                "2",
                                "-T",
                                Integer.toString(seconds),
                                "-l",
                                "--log-prefix=" + log));
        Matcher rate = RATE.matcher(said);
        if (!rate.find()) {
            throw new LabException("pgbench did not report TPS: " + said.trim());
        }
        return new Run(Double.parseDouble(rate.group(1)), tail(log));
    }

    private String pgbench(List<String> options)
            throws LabException, IOException, InterruptedException {
        return Pgbench.run(lab, member.publicPostgresPort(), options);
    }

    /** Each line of its logs has the microseconds of one transaction in the third place. */
    private static double tail(Path prefix) throws IOException {
        List<Long> times = new ArrayList<>();
        try (DirectoryStream<Path> logs =
                Files.newDirectoryStream(prefix.getParent(), prefix.getFileName() + ".*")) {
            for (Path log : logs) {
                try (Stream<String> lines = Files.lines(log)) {
                    lines.map(line -> Long.parseLong(line.split(" ")[2])).forEach(times::add);
                }
                Files.delete(log);
            }
        }
        long[] sorted = times.stream().mapToLong(Long::longValue).toArray();
        Arrays.sort(sorted);
        return sorted.length == 0 ? Double.NaN : sorted[sorted.length * 99 / 100] / 1000.0;
    }
}
