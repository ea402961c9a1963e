package io.matriarch.benchmark.switchover;

import io.matriarch.benchmark.measuring.Health;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.Ledger;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.ToolRun;
import io.matriarch.lab.WriterGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A cluster that is started for one switchover. Used by one thread. */
final class FreshCluster {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(50);

    /** The outage begins at the last commit, so the clients must be writing before the stop. */
    private static final Duration WRITES_BEFORE = Duration.ofSeconds(1);

    /** PostgreSQL logs the end of the promotion a moment after the first commit. */
    private static final Duration LOG_DELAY = Duration.ofSeconds(1);

    /**
     * pg_ctl is not used, because it polls only every 100 ms. SIGHUP wakes the startup process,
     * which can otherwise sleep for wal_retrieve_retry_interval after the promotion request.
     */
    private static final String BARE_SCRIPT =
            """
            read -r primary <"$1/postmaster.pid"
            read -r standby <"$2/postmaster.pid"
            kill -INT "$primary"
            while [ -e "$1/postmaster.pid" ]; do sleep 0.002; done
            : >"$2/promote"
            kill -USR1 "$standby"
            while sleep 0.005 && [ -e "$2/standby.signal" ] && kill -HUP "$3"; do :; done
            """;

    /** What makes the primary change. */
    enum Trigger {
        REQUEST,
        SIGTERM,
        BARE_SCRIPT
    }

    /**
     * @param outage in milliseconds
     */
    record Result(double outage, Phases phases) {}

    private final Lab lab;
    private final Trigger trigger;
    private final boolean synchronous;

    FreshCluster(Lab lab, Trigger trigger, boolean synchronous) {
        this.synchronous = synchronous;
        this.lab = lab;
        this.trigger = trigger;
    }

    /** Waits until both standbys stream, and returns the primary. */
    LabMember awaitReady() throws LabException, InterruptedException, SQLException {
        Health health = new Health(lab);
        long since = System.nanoTime();
        Optional<String> leader = health.leaderOfWhole();
        while (leader.isEmpty()) {
            lab.checkDaemons();
            poll(since, "the standbys to stream");
            leader = health.leaderOfWhole();
        }
        LabMember primary = lab.member(leader.get());
        try (Connection connection = connect(primary)) {
            MemberWriter.makeTable(connection);
        }
        // A switchover request is refused for a candidate whose member key is not up to date.
        lab.awaitWhole(PATIENCE);
        if (synchronous) {
            lab.await(
                    "waiting for a synchronous standby",
                    PATIENCE,
                    it -> it.synchronousStandby().isPresent());
        }
        if (trigger == Trigger.BARE_SCRIPT) {
            stopDaemons();
        }
        return primary;
    }

    /** In maintenance mode, they leave PostgreSQL running. */
    private void stopDaemons() throws LabException, InterruptedException {
        ToolRun pause = lab.tool("", "pause", "--wait");
        if (pause.code() != 0) {
            throw new LabException("could not pause the cluster: " + pause.output());
        }
        for (LabMember member : lab.members()) {
            lab.daemon(member.name()).destroy();
            lab.daemon(member.name()).waitFor();
        }
    }

    Result switchOver(LabMember primary)
            throws LabException, InterruptedException, SQLException, IOException {
        // The files of the other clusters must not delay this one's fsync calls.
        new ProcessBuilder("sync").start().waitFor();
        Ledger ledger = new Ledger();
        WriterGroup writers = new WriterGroup(ledger);
        writers.startRemote(lab.members(), lab.password());
        try {
            Thread.sleep(WRITES_BEFORE.toMillis());
            Map<Path, Integer> logged = logLengths();
            long begun = System.nanoTime();
            begin(primary);
            while (ledger.firstOfOthers(primary.name(), begun).isEmpty()) {
                poll(begun, "a commit on a new primary");
            }
            long ended = System.nanoTime();
            Thread.sleep(LOG_DELAY.toMillis());
            return new Result(ledger.outageNanos(begun, ended) / 1e6, Phases.of(logsAfter(logged)));
        } finally {
            writers.stop();
        }
    }

    private void begin(LabMember primary) throws LabException, InterruptedException, SQLException {
        LabMember standby = candidate(primary);
        switch (trigger) {
            case REQUEST -> lab.rest().switchover(primary, primary.name(), standby.name());
            case SIGTERM -> lab.daemon(primary.name()).destroy();
            case BARE_SCRIPT -> runScript(primary, standby);
        }
    }

    /** The server is asked, because the bare script has no daemons. */
    private LabMember candidate(LabMember primary) throws LabException, SQLException {
        String query =
                "SELECT application_name FROM pg_stat_replication ORDER BY sync_state = 'sync' DESC, 1";
        return lab.member(firstValue(primary, query));
    }

    private void runScript(LabMember primary, LabMember standby) throws LabException, SQLException {
        try (Connection connection = connect(primary);
                Statement statement = connection.createStatement()) {
            statement.execute("CHECKPOINT");
        }
        lab.startBeside(
                List.of(
                        "sh",
                        "-ec",
                        BARE_SCRIPT,
                        "sh",
                        lab.directory().resolve(primary.name()).toString(),
                        lab.directory().resolve(standby.name()).toString(),
                        firstValue(
                                standby,
                                "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'")),
                "script.log");
    }

    private String firstValue(LabMember member, String query) throws SQLException {
        try (Connection connection = connect(member);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }

    private Connection connect(LabMember member) throws SQLException {
        return MemberWriter.connectPatiently(member.postgresPort(), lab.password());
    }

    private void poll(long since, String awaited) throws LabException, InterruptedException {
        if (System.nanoTime() - since > PATIENCE.toNanos()) {
            throw new LabException("gave up waiting for " + awaited + ":\n" + lab.logs());
        }
        Thread.sleep(POLL.toMillis());
    }

    private Map<Path, Integer> logLengths() throws IOException {
        Map<Path, Integer> lengths = new HashMap<>();
        for (LabMember member : lab.members()) {
            Path log = lab.directory().resolve(member.name() + ".log");
            lengths.put(log, Files.readString(log).length());
        }
        return lengths;
    }

    private static String logsAfter(Map<Path, Integer> lengths) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Map.Entry<Path, Integer> log : lengths.entrySet()) {
            text.append(Files.readString(log.getKey()).substring(log.getValue())).append('\n');
        }
        return text.toString();
    }
}
