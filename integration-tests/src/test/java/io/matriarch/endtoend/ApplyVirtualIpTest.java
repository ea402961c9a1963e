package io.matriarch.endtoend;

import static io.matriarch.endtoend.SshHosts.ADMIN;
import static io.matriarch.endtoend.SshHosts.APPLY;
import static io.matriarch.endtoend.SshHosts.CTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One cluster with {@code virtual_ip}, and a client that knows only that address. */
@Tag("long")
class ApplyVirtualIpTest {
    private static final String IPV4 = "192.168.1.100";
    private static final String IPV6 = "fd00::100";
    private static final String SERVICE = "matriarch-virtual-ip";
    private static final String DAEMON = " $(systemctl show -p MainPID --value matriarch)";

    private static final String WRITER =
            """
            cat >writer <<'END'
            for ((id = 1; ; id++)); do
                timeout 20 psql -q "$(<demo/app.uri)" -c "insert into load values ($id)" && echo $id >>written
                sleep 0.5
            done
            END
            psql "$(<demo/app.uri)" -c 'create table load (id int)'
            touch written
            setsid bash writer >/dev/null 2>&1 </dev/null &
            """;

    /** The worst case: the same router ID as ours, and a higher priority. */
    private static final String USERS_KEEPALIVED =
            """
            cat >/etc/keepalived/keepalived.conf <<END
            vrrp_instance own {
                interface eth0
                version 3
                $(grep virtual_router_id /etc/matriarch-virtual-ip/keepalived.conf)
                priority 255
                virtual_ipaddress {
                    192.168.1.101
                }
            }
            END
            systemctl start keepalived
            """;

    /** The client still reaches the host. */
    private static final String PARTITION =
            """
            nft 'add table ip cut; add chain ip cut in { type filter hook input priority 0; };
                add chain ip cut out { type filter hook output priority 0; };
                add rule ip cut in iif eth0 ip saddr != 192.168.1.20 drop;
                add rule ip cut out oif eth0 ip daddr != 192.168.1.20 drop'
            """;

    @TempDir private Path root;
    @TempDir private Path directory;
    private final List<String> names = new ArrayList<>(List.of("node1", "node2", "node3"));
    private SshHosts hosts;
    private VirtualIpLog log;

    @Test
    void theAddressFollowsThePrimary() throws Exception {
        SshHosts.createRoot(root, "apt-get install -y --no-install-recommends keepalived curl");
        try (SshHosts booted = new SshHosts(directory, root)) {
            hosts = booted;
            hosts.boot(3);
            refusesBeforeAnyChange();
            start();
            switchesOverBesideOtherKeepalived();
            staysInMaintenanceMode();
            reportsNoneOrTwo();
            avoidsAHostWithoutKeepalived();
            survivesAFrozenService();
            leavesASuspendedPrimaryAndReturns();
            aPrimaryBesideTheServiceOfRelease040IsStopped();
            leavesAFrozenDaemon();
            leavesAnIsolatedPrimary();
            leavesALostHost();
            changesToIpv6();
            goesWithItsLine();
        }
    }

    private void setAddress(String address) throws Exception {
        hosts.edit(text -> text.replaceFirst("virtual_ip: .*", "virtual_ip: " + address));
    }

    private void refusesBeforeAnyChange() throws Exception {
        hosts.admin(
                "matriarchctl generate cluster demo node1=192.168.1.11 node2=192.168.1.12 node3=192.168.1.13 --database app --virtual-ip 192.168.2.100/24");
        assertThat(hosts.refused(APPLY)).contains("node1 (192.168.1.11) has no interface in the");
        setAddress("192.168.1.20");
        hosts.on("node3", "mv /usr/sbin/keepalived .");
        assertThat(hosts.refused(APPLY))
                .contains(
                        "in use by the device with the MAC address 02:00:00:00:00:14",
                        "node3 (192.168.1.13): virtual_ip needs the program keepalived");
        hosts.on("node3", "mv keepalived /usr/sbin");
        assertThat(hosts.on("node1", "ls -A /etc /etc/matriarch"))
                .doesNotContain(SERVICE, "member.pem");
    }

    private void start() throws Exception {
        setAddress(IPV4);
        log = new VirtualIpLog(hosts, IPV4, names);
        assertThat(hosts.admin(APPLY))
                .contains("Success", "postgresql://app@" + IPV4 + ":5432/app?")
                .doesNotContain("could not connect", "not verified");
        String primary = hosts.primary();
        log.isOn(primary);
        hosts.on(ADMIN, WRITER);
        writesGoOn();
        assertThat(hosts.admin(APPLY)).contains("Nothing to do");
        assertThat(
                        hosts.on(
                                primary,
                                "for pid in $(head -n 1 /var/lib/postgresql/demo/postmaster.pid)"
                                        + DAEMON
                                        + "; do grep CapPrm /proc/$pid/status; done"))
                .matches("(CapPrm:\\s0+\\s?){2}");
    }

    private void switchesOverBesideOtherKeepalived() throws Exception {
        String old = hosts.primary();
        hosts.on(old, USERS_KEEPALIVED);
        // The admin host is this cluster's primary.
        assertThat(
                        hosts.admin(
                                "matriarchctl generate cluster other solo=192.168.1.20 --virtual-ip 192.168.1.102; matriarchctl apply other --force"))
                .doesNotContain("could not connect");
        log.hasStayed();
        // The old primary must give the address up without the help of its keepalived.
        hosts.on(old, "kill -STOP $(cat /run/%s/keepalived-vrrp.pid)".formatted(SERVICE));
        hosts.admin(CTL + "switchover demo --force");
        failsOverFrom(old);
        assertThat(hosts.on(old, "ip address; journalctl -u keepalived -u " + SERVICE))
                .contains("192.168.1.101/")
                .doesNotContainIgnoringCase("advert");
        assertThat(hosts.on(ADMIN, "ip address; systemctl stop matriarch " + SERVICE))
                .contains("192.168.1.102/");
        awaitExplain("has no problems");
    }

    /** As in an upgrade of the daemon. Not even a second primary takes the address. */
    private void staysInMaintenanceMode() throws Exception {
        String primary = hosts.primary();
        hosts.admin(CTL + "pause demo --wait");
        hosts.on(primary, "systemctl stop matriarch; sleep 12");
        writesGoOn();
        hosts.on(primary, "systemctl start matriarch");
        String synchronous = hosts.sql(primary, "show synchronous_standby_names");
        String replica =
                standbys().stream()
                        .filter(it -> !synchronous.contains(it))
                        .findFirst()
                        .orElseThrow();
        awaitExplain("The virtual IP address %s is on %s.".formatted(IPV4, primary));
        hosts.sql(replica, "select pg_promote()");
        awaitExplain("[multiple_primaries]");
        hosts.admin(CTL + "resume demo --wait");
        awaitStandbys(primary);
        log.hasStayed();
    }

    private void reportsNoneOrTwo() throws Exception {
        String primary = hosts.primary();
        String standby = standbys().get(0);
        hosts.on(
                standby,
                "systemctl stop %s; ip address add %s/32 dev eth0".formatted(SERVICE, IPV4));
        assertThat(awaitExplain("[virtual_ip_misplaced]")).containsPattern("is on node. and node.");
        assertThat(
                        hosts.on(
                                ADMIN,
                                "curl -s --cacert demo/ca.crt https://192.168.1.11:8008/overview"))
                .contains("\"virtual_ip\": \"" + IPV4);
        hosts.on(standby, "systemctl restart " + SERVICE);
        await("the removal of the address")
                .atMost(Duration.ofMinutes(1))
                .until(() -> !hosts.on(standby, "ip address").contains(IPV4));
        hosts.on(standby, "systemctl stop " + SERVICE);
        log.discard(standby);
        hosts.on(primary, "systemctl kill -s KILL %1$s; systemctl stop %1$s".formatted(SERVICE));
        assertThat(awaitExplain("[virtual_ip_missing]")).contains("is on no member");
        awaitExplain("[virtual_ip_service_down]");
        assertThat(hosts.admin(APPLY)).contains("set up the virtual IP address");
        log.isOn(primary);
        writesGoOn();
    }

    /** The last standby is still promoted, and gets the address as soon as it is repaired. */
    private void avoidsAHostWithoutKeepalived() throws Exception {
        String old = hosts.primary();
        awaitStandbys(old);
        String query = "select application_name from pg_stat_replication where sync_state = 'sync'";
        String first = hosts.sql(old, query).strip();
        String second = standbys().stream().filter(it -> !it.equals(first)).findAny().orElseThrow();
        hosts.on(first, "mv /usr/sbin/keepalived .");
        awaitText(() -> hosts.sql(old, query), second);
        assertThat(hosts.admin(APPLY)).contains("virtual_ip needs the program keepalived");
        hosts.on(second, "mv /usr/sbin/keepalived .");
        String warning = "Warning: on %s, clients would not reach the primary".formatted(second);
        String switchover = CTL + "switchover demo --candidate " + second;
        awaitText(() -> hosts.admin(switchover + " --dry-run | tr -s ' \\n' ' '"), warning);
        assertThat(hosts.admin(switchover + " --force 2>&1")).contains(warning, "Successfully");
        assertThat(awaitExplain("[virtual_ip_missing]")).contains("could not run keepalived");
        log.isNowhere();
        hosts.on(first, "mv keepalived /usr/sbin");
        hosts.on(second, "mv keepalived /usr/sbin");
        log.isOn(second);
        writesGoOn();
    }

    /** systemd restarts the service, which then follows its interface to another name. */
    private void survivesAFrozenService() throws Exception {
        String primary = hosts.primary();
        String rename =
                "ip link set %1$s down && ip link set %1$s name %2$s && ip link set %2$s up && sleep 2";
        hosts.on(primary, "systemctl kill -s STOP " + SERVICE);
        awaitText(() -> hosts.on(primary, "journalctl -u " + SERVICE), "Watchdog timeout");
        for (List<String> change : List.of(List.of("eth0", "ens9"), List.of("ens9", "eth0"))) {
            Release.succeeded(
                    hosts.machines.inNetworkOf(primary, rename.formatted(change.toArray())));
            awaitText(() -> hosts.on(primary, "ip address show " + change.get(1)), IPV4);
        }
        awaitStandbys(primary);
        log.isOn(primary);
        writesGoOn();
    }

    /** Embedded Raft has no quorum while the other daemons are frozen. */
    private void leavesASuspendedPrimaryAndReturns() throws Exception {
        String primary = hosts.primary();
        String started = hosts.sql(primary, "select pg_postmaster_start_time()");
        List<String> others = standbys();
        for (String standby : others) {
            hosts.on(standby, "kill -STOP" + DAEMON);
        }
        awaitText(() -> hosts.on(primary, "journalctl -u matriarch"), "stays suspended");
        log.isNowhere();
        for (String standby : others) {
            hosts.on(standby, "kill -CONT" + DAEMON);
        }
        log.isOn(primary);
        writesGoOn();
        assertThat(hosts.sql(primary, "select pg_postmaster_start_time()")).isEqualTo(started);
    }

    /** That service would keep the address on a suspended primary. It is known by one file. */
    private void aPrimaryBesideTheServiceOfRelease040IsStopped() throws Exception {
        String primary = hosts.primary();
        String file = "/run/%s/vrrp.pid".formatted(SERVICE);
        hosts.on(primary, "touch " + file);
        List<String> others = standbys();
        for (String standby : others) {
            hosts.on(standby, "kill -STOP" + DAEMON);
        }
        awaitText(() -> hosts.on(primary, "journalctl -u matriarch"), "too old for a suspension");
        log.isNowhere();
        hosts.on(primary, "rm " + file);
        for (String standby : others) {
            hosts.on(standby, "kill -CONT" + DAEMON);
        }
        writesGoOn();
        awaitStandbys(hosts.primary());
        log.isOn(hosts.primary());
    }

    private void leavesAFrozenDaemon() throws Exception {
        String old = hosts.primary();
        startLongQuery(old);
        hosts.on(old, "kill -STOP" + DAEMON);
        failsOverFrom(old);
        assertLongQueryFailed();
        hosts.on(old, "kill -CONT" + DAEMON);
        awaitStandbys(hosts.primary());
    }

    private void leavesAnIsolatedPrimary() throws Exception {
        String old = hosts.primary();
        startLongQuery(old);
        Release.succeeded(hosts.machines.inNetworkOf(old, PARTITION));
        failsOverFrom(old);
        assertLongQueryFailed();
        Release.succeeded(hosts.machines.inNetworkOf(old, "nft delete table ip cut"));
        awaitStandbys(hosts.primary());
        log.hasStayed();
    }

    /** Without keepalives, this client gets an error only if the primary sends one. */
    private void startLongQuery(String primary) throws Exception {
        hosts.on(
                ADMIN,
                "setsid psql \"$(<demo/app.uri)&keepalives=0\" -c 'select pg_sleep(600)' >long-query 2>&1 </dev/null &");
        String running = "select 'asleep' from pg_stat_activity where wait_event = 'PgSleep'";
        awaitText(() -> hosts.sql(primary, running), "asleep");
    }

    private void assertLongQueryFailed() throws Exception {
        assertThat(hosts.on(ADMIN, "cat long-query")).contains("terminating connection");
    }

    /** The other hosts need no change for the replacement. */
    private void leavesALostHost() throws Exception {
        String old = hosts.primary();
        hosts.lose(old);
        log.lose(old);
        names.remove(old);
        failsOverFrom(old);
        hosts.add("node4", SshHosts.address(4));
        names.add("node4");
        log.watch("node4");
        hosts.edit(
                text ->
                        text.replace(
                                        SshHosts.address(old.charAt(4) - '0') + "\n",
                                        SshHosts.address(4) + "\n")
                                .replace(old, "node4"));
        assertThat(hosts.admin(APPLY)).contains("address %s on node4\n".formatted(IPV4));
        log.hasStayed();
    }

    private void changesToIpv6() throws Exception {
        hosts.on(ADMIN, "ip address add fd00::20/64 dev eth0 nodad");
        for (String name : names) {
            hosts.on(name, "ip address add fd00::1%c/64 dev eth0 nodad".formatted(name.charAt(4)));
        }
        setAddress("fd00::20");
        assertThat(hosts.refused(APPLY)).contains("fd00::20 is in use");
        setAddress(IPV6);
        VirtualIpLog former = log;
        log = new VirtualIpLog(hosts, IPV6, names);
        assertThat(hosts.admin(APPLY))
                .contains(
                        "can no longer connect to " + IPV4, "postgresql://app@[" + IPV6 + "]:5432/")
                .doesNotContain("could not connect", "rolling restart");
        former.isNowhere();
        String old = hosts.primary();
        log.isOn(old);
        awaitStandbys(old);
        writesGoOn();
        hosts.admin(CTL + "switchover demo --force");
        failsOverFrom(old);
        awaitExplain("The virtual IP address %s is on %s.".formatted(IPV6, hosts.primary()));
    }

    private void goesWithItsLine() throws Exception {
        awaitStandbys(hosts.primary());
        hosts.edit(text -> text.replaceFirst("virtual_ip: .*", ""));
        assertThat(hosts.admin(APPLY)).contains("remove the service for the virtual IP address");
        log.isNowhere();
        for (String name : names) {
            assertThat(hosts.on(name, "ls /etc /run; systemctl list-unit-files"))
                    .doesNotContain(SERVICE);
        }
        assertThat(hosts.admin(CTL + "explain")).doesNotContain("virtual");
    }

    private List<String> standbys() throws Exception {
        String primary = hosts.primary();
        return names.stream().filter(name -> !name.equals(primary)).toList();
    }

    private void failsOverFrom(String old) throws Exception {
        await("a new primary")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(() -> !hosts.primary().equals(old));
        log.hasFollowedThePromotionOf(hosts.primary());
        writesGoOn();
    }

    /** A failover needs a synchronous standby. */
    private void awaitStandbys(String primary) {
        String query =
                "select string_agg(sync_state, ' ' order by sync_state) from pg_stat_replication where state = 'streaming'";
        awaitText(() -> hosts.sql(primary, query), "async sync");
    }

    private String awaitExplain(String text) {
        return awaitText(() -> hosts.admin(CTL + "explain"), text);
    }

    private static String awaitText(Callable<String> command, String text) {
        return await(text)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(3))
                .until(command, output -> output.contains(text));
    }

    /** Waits for more commits through the address, and checks that none is lost. */
    private void writesGoOn() throws Exception {
        Callable<List<String>> written = () -> hosts.on(ADMIN, "cat written").lines().toList();
        int before = written.call().size();
        List<String> acknowledged =
                await("a write")
                        .atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofMillis(500))
                        .until(written, now -> now.size() > before + 1);
        assertThat(hosts.sql(hosts.primary(), "\\c app\nselect id from load").lines())
                .containsAll(acknowledged);
    }
}
