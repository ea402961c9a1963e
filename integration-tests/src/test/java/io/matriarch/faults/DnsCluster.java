package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Commit;
import io.matriarch.election.CommitWriter;
import io.matriarch.lab.Account;
import io.matriarch.lab.Binaries;
import io.matriarch.lab.LabException;
import io.matriarch.lab.Scratch;
import io.matriarch.lab.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A generated cluster in network namespaces, whose members know each other only through a DNS
 * server on the hub. Its clients use addresses.
 */
final class DnsCluster implements AutoCloseable {
    static final List<String> MEMBERS = NetworkCluster.MEMBERS;
    static final String DOMAIN = ".dns.test";

    /** How long a lookup waits for a DNS server that hangs. */
    static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(60);

    private static final String LOCALHOST = "127.0.0.1 localhost\n";
    private static final String PASSWORD = "of-the-network";

    /** The clients have no certificate. */
    private static final String SETTINGS =
            """
            bootstrap:
              dcs:
                postgresql:
                  pg_hba: ['hostssl all,replication all all scram-sha-256']
            raft: {data_dir: %1$s/var/raft}
            postgresql:
              auto_tune: false
              authentication: {superuser: {password: %2$s}}
              pgpass: %1$s/var/pgpass
              parameters: {unix_socket_directories: '', shared_buffers: 32MB}
            """;

    private final Network network;
    private final Account account;
    private final Scratch scratch;
    private final Path programs;
    private final Path postgres;
    private final Map<String, Process> daemons = new HashMap<>();
    private final Map<String, Process> writers = new HashMap<>();
    private Process dns;

    DnsCluster() throws IOException, InterruptedException, LabException {
        postgres = Binaries.find().postgres();
        account = Account.choose();
        network = Network.of(MEMBERS);
        scratch = Scratch.create(account);
        programs = scratch.readable(Product.home()).resolve("bin");
    }

    Network network() {
        return network;
    }

    void start() throws Exception {
        String resolver = "nameserver " + network.address(Network.HUB);
        scratch.write("resolv.conf", resolver + "\noptions timeout:30 attempts:2\n", "rw-r--r--");
        scratch.write(
                "settings.yml", SETTINGS.formatted(scratch.directory(), PASSWORD), "rw-r--r--");
        scratch.write("hosts", LOCALHOST, "rw-r--r--");
        scratch.write("admin-hosts", "", "rw-r--r--");
        network.useHostNames(scratch.file("short-names"));
        publishNames();
        String generate =
                """
                mkdir node1 node2 node3
                matriarchctl generate cluster demo node1=node1%1$s node2=node2%1$s node3=node3%1$s \\
                    --settings settings.yml --config-dir "$PWD/etc" --data-dir "$PWD/var/data" --bin-dir '%2$s'
                for member in node1 node2 node3; do
                    sed "s|$PWD/etc|$PWD/demo/$member|; s|$PWD/var|$PWD/$member|" demo/$member/matriarch.yml >$member.yml
                done
                """;
        String output = onHub("hosts", generate.formatted(DOMAIN, postgres));
        assertThat(scratch.file("demo/matriarchctl.yml")).as(output).exists();
        for (String member : MEMBERS) {
            startDaemon(member);
        }
        query(awaitHealthy(), CommitWriter.CREATE_TABLE);
        for (String member : MEMBERS) {
            startWriter(member);
        }
        await("the first commit", () -> !commits().isEmpty());
    }

    void startDaemon(String member) throws IOException {
        List<String> command = shell("hosts", "exec matriarch " + member + ".yml");
        daemons.put(
                member, network.start(member, command, Map.of(), scratch.file(member + ".log")));
    }

    void stopDaemon(String member) throws InterruptedException {
        daemons.get(member).destroy();
        daemons.get(member).waitFor();
    }

    private void startWriter(String member) throws IOException {
        writers.put(
                member,
                network.start(
                        Network.HUB,
                        CommitWriter.class,
                        List.of(member, network.address(member) + ":5432"),
                        Map.of("WRITER_PASSWORD", PASSWORD),
                        scratch.file(member + ".rows")));
    }

    /** Gives the member a new address, in DNS too. No client writes there afterwards. */
    void move(String member) throws IOException, InterruptedException {
        writers.get(member).destroyForcibly().waitFor();
        network.changeAddress(member);
        publishNames();
    }

    /** Starts a DNS server that knows the members. */
    void publishNames() throws IOException, InterruptedException {
        StringBuilder names = new StringBuilder();
        MEMBERS.forEach(it -> names.append(network.address(it) + " " + it + DOMAIN + "\n"));
        Files.writeString(scratch.file("admin-hosts"), LOCALHOST + names);
        startDns("--addn-hosts=" + scratch.file("admin-hosts"));
    }

    /** Starts a DNS server that responds with NXDOMAIN. */
    void withdrawNames() throws IOException, InterruptedException {
        startDns();
    }

    void freezeDns() throws LabException {
        Signals.freeze(dns.pid());
    }

    private void startDns(String... options) throws IOException, InterruptedException {
        if (dns != null) {
            dns.destroyForcibly().waitFor();
        }
        String fixed =
                "/usr/sbin/dnsmasq --keep-in-foreground --conf-file=/dev/null --no-resolv --no-hosts"
                        + " --pid-file= --user=root --local=/#/";
        List<String> command = new ArrayList<>(List.of(fixed.split(" ")));
        command.addAll(List.of(options));
        dns = network.start(Network.HUB, command, Map.of(), scratch.file("dns.log"));
    }

    /** Runs matriarchctl on a host that has the members in /etc/hosts. */
    String ctl(String arguments) throws IOException, InterruptedException {
        return onHub("admin-hosts", "matriarchctl -c demo/matriarchctl.yml " + arguments);
    }

    /** Runs matriarchctl on a host that depends on DNS. */
    String ctlWithDns(String arguments) throws IOException, InterruptedException {
        return onHub("hosts", "matriarchctl -c demo/matriarchctl.yml " + arguments);
    }

    private String onHub(String hostsFile, String script) throws IOException, InterruptedException {
        return network.ask(Network.HUB, shell(hostsFile, "exec 2>&1; " + script));
    }

    /** Each process in a network namespace has its own mounts. */
    private List<String> shell(String hostsFile, String script) {
        String setup =
                "cd \"$0\"; mount --bind resolv.conf /etc/resolv.conf; mount --bind %s /etc/hosts; exec \"$@\"";
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "sh",
                                "-ec",
                                setup.formatted(hostsFile),
                                scratch.directory().toString()));
        String environment = "export HOME=$PWD PATH=$0:$PATH; ";
        command.addAll(
                account.command(List.of("sh", "-ec", environment + script, programs.toString())));
        return command;
    }

    /** Empty if the query fails. */
    String query(String member, String sql) throws IOException, InterruptedException {
        String server =
                "host=%s dbname=postgres user=postgres password=%s connect_timeout=3"
                        .formatted(network.address(member), PASSWORD);
        String psql = postgres.resolve("psql").toString();
        return network.ask(Network.HUB, List.of("timeout", "20", psql, "-XqAtc", sql, server));
    }

    /** Waits until two standbys stream, one of them as synchronous, and returns their primary. */
    String awaitHealthy() {
        List<String> primary = new ArrayList<>();
        String sql =
                "select count(*) = 2 and bool_or(sync_state = 'sync') from pg_stat_replication"
                        + " where state = 'streaming'";
        await(
                "a primary with two standbys",
                () -> {
                    for (String member : MEMBERS) {
                        if (query(member, sql).equals("t")) {
                            return primary.add(member);
                        }
                    }
                    return false;
                });
        return primary.get(0);
    }

    /** The acknowledged commits, in the order of time. */
    List<Commit> commits() throws IOException {
        List<Commit> commits = new ArrayList<>();
        for (String member : MEMBERS) {
            String text = Files.readString(scratch.file(member + ".rows"));
            text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .forEach(line -> commits.add(Commit.parse(line)));
        }
        commits.sort(Comparator.comparingLong(Commit::acknowledged));
        return commits;
    }

    String log(String member) throws IOException {
        return Files.readString(scratch.file(member + ".log"));
    }

    void await(String what, Callable<Boolean> condition) {
        try {
            Awaitility.await(what)
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("timed out waiting for " + what + logs(), e);
        }
    }

    String logs() {
        StringBuilder all = new StringBuilder();
        MEMBERS.forEach(it -> all.append("\n--- " + it + "\n" + scratch.tail(it + ".log", 40)));
        return all.toString();
    }

    @Override
    public void close() throws IOException {
        if (dns != null) {
            // It may be frozen.
            dns.destroyForcibly();
        }
        network.close();
        scratch.remove();
    }
}
