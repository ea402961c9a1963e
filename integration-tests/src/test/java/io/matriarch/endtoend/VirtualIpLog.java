package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Records each change of an address on the hosts, as the kernel reports it. */
final class VirtualIpLog {
    private final SshHosts hosts;
    private final String address;
    private final Set<String> names = new HashSet<>();
    private final Set<String> holders = new HashSet<>();

    private record Change(LocalDateTime at, String host, boolean added) {}

    /** No host may have the address yet. */
    VirtualIpLog(SshHosts hosts, String address, List<String> names) throws Exception {
        this.hosts = hosts;
        this.address = address;
        for (String name : names) {
            watch(name);
        }
    }

    void watch(String name) throws Exception {
        hosts.on(
                name,
                "setsid nice -n -15 ip -ts -o monitor address >>'%s' 2>&1 </dev/null &"
                        .formatted(address));
        names.add(name);
    }

    void lose(String name) {
        names.remove(name);
        holders.remove(name);
    }

    /** For changes that the test has made itself. */
    void discard(String name) throws Exception {
        hosts.on(name, ": >'%s'".formatted(address));
    }

    /** The changes since the last call. At no time may two hosts have had the address. */
    private List<Change> changes() throws Exception {
        List<Change> changes = new ArrayList<>();
        for (String name : names) {
            String lines =
                    hosts.on(name, "grep -F ' %1$s/' '%1$s' || :; : >'%1$s'".formatted(address));
            for (String line : lines.lines().toList()) {
                LocalDateTime at = LocalDateTime.parse(line.substring(1, line.indexOf(']')));
                changes.add(new Change(at, name, !line.contains("Deleted")));
            }
        }
        changes.sort(Comparator.comparing(Change::at));
        for (Change change : changes) {
            holders.remove(change.host());
            if (change.added()) {
                assertThat(holders).as("other hosts with the address in %s", changes).isEmpty();
                holders.add(change.host());
            }
        }
        return changes;
    }

    void hasStayed() throws Exception {
        assertThat(changes()).isEmpty();
    }

    /** Waits for the address on the primary, and returns when it arrived. */
    LocalDateTime isOn(String primary) throws Exception {
        await("the address on " + primary)
                .atMost(Duration.ofMinutes(1))
                .until(() -> hosts.on(primary, "ip address").contains(" " + address + "/"));
        List<Change> changes = changes();
        assertThat(holders).containsExactly(primary);
        return changes.get(changes.size() - 1).at();
    }

    void hasFollowedThePromotionOf(String primary) throws Exception {
        LocalDateTime arrival = isOn(primary);
        String line =
                hosts.on(
                        primary,
                        "journalctl -u matriarch -o cat | grep 'ready to accept connections' | tail -n 1");
        Duration delay =
                Duration.between(
                        LocalDateTime.parse(line.substring(0, 23).replace(' ', 'T')), arrival);
        System.out.printf(
                "%s had the address %d ms after its promotion%n", primary, delay.toMillis());
        assertThat(delay).isLessThan(Duration.ofSeconds(2));
    }

    void isNowhere() throws Exception {
        changes();
        assertThat(holders).isEmpty();
    }
}
