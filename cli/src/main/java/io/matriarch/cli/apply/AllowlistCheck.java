package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.engine.config.value.Words;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds a REST API that would accept changes only from the members, and not from the admin host.
 *
 * @param denying the names of those members
 */
record AllowlistCheck(List<String> denying, boolean newCluster) implements SectionPlanner {
    static final String REMEDY = "add this host's address to restapi.allowlist in cluster.yml";

    static AllowlistCheck survey(Ssh ssh, Facts facts) {
        return of(facts, AllowlistCheck::mayBeThisHost);
    }

    static AllowlistCheck of(Facts facts, Predicate<String> isAdminHost) {
        List<String> closed =
                facts.nodes().stream()
                        .filter(node -> allowsOnlyMembers(node.wanted()))
                        .map(Node::name)
                        .toList();
        boolean allowed =
                closed.isEmpty()
                        || facts.files().cluster().members().stream()
                                .map(ClusterNode::host)
                                .anyMatch(isAdminHost);
        return new AllowlistCheck(allowed ? List.of() : closed, facts.systemId().isEmpty());
    }

    private static boolean allowsOnlyMembers(ConfigFile config) {
        return Words.on(config.get("restapi.allowlist_include_members"))
                && List.of("", "[]").contains(config.get("restapi.allowlist"));
    }

    private static boolean mayBeThisHost(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress()
                        || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException | SocketException e) {
            // Nothing is refused on a guess. The first request to that member shows the error.
            return true;
        }
    }

    @Override
    public void check(ApplyPlan plan) {
        if (!denying.isEmpty()) {
            plan.refuseIf(
                    newCluster,
                    "with restapi.allowlist_include_members and no allowlist, %s would deny the requests of apply and matriarchctl from this host; %s"
                            .formatted(String.join(", ", denying), REMEDY));
        }
    }
}
