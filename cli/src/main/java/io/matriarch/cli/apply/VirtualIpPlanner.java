package io.matriarch.cli.apply;

import io.matriarch.cli.generate.KeepalivedService;
import io.matriarch.cli.generate.VirtualIp;
import io.matriarch.engine.host.Fact;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Plans {@code virtual_ip}. A member gets the service before it starts, because it can become the
 * primary in the same run. Pure.
 *
 * @param hosts the reachable ones, by their addresses
 * @param probe the response to an ARP request for the address; without facts if none was sent
 */
record VirtualIpPlanner(Facts facts, Map<String, VirtualIpHost> hosts, VirtualIpHost probe)
        implements SectionPlanner {

    private Optional<VirtualIp> ip() {
        return facts.files().cluster().section(VirtualIp.class);
    }

    private VirtualIpHost on(HostFacts host) {
        return hosts.getOrDefault(host.address(), new VirtualIpHost(Map.of()));
    }

    /**
     * Empty for a witness, and for a member in another network. A member that can lead keeps its
     * service while its interface is missing, because the service waits for the interface.
     */
    private Optional<KeepalivedService> service(Node node) {
        VirtualIpHost host = on(node.host());
        return ip().filter(any -> !node.spec().witness())
                .filter(any -> host.device().isPresent() || node.canLead() && manages(host))
                .map(ip -> new KeepalivedService(ip, node.wanted().get("postgresql.data_dir")));
    }

    private boolean manages(VirtualIpHost host) {
        return ip().flatMap(ip -> host.installedAddress().filter(ip::is)).isPresent();
    }

    /** The host that checks whether a new address is free. Later, the primary would respond. */
    Optional<String> prober() {
        boolean isNew =
                facts.hosts().noneMatch(it -> it.belongsTo(facts.files()) && manages(on(it)));
        return facts.nodes().stream()
                .filter(
                        node ->
                                isNew
                                        && service(node).isPresent()
                                        && on(node.host()).device().isPresent())
                .map(node -> node.spec().host())
                .findFirst();
    }

    @Override
    public void check(ApplyPlan plan) {
        Stream.concat(hosts.values().stream(), Stream.of(probe))
                .filter(it -> it.has(Fact.ERROR))
                .forEach(it -> plan.refuse("could not check virtual_ip on %s", it.get(Fact.ERROR)));
        ip().ifPresent(ip -> facts.nodes().forEach(node -> check(ip, node, plan)));
        if (probe.has(Fact.NEIGHBOR)) {
            plan.refuse(
                    "virtual_ip %s is in use by the device with the MAC address %s; choose a free address, or remove it there",
                    ip().orElseThrow().host(), probe.get(Fact.NEIGHBOR));
        } else if (probe.has(Fact.NOT_SENT)) {
            plan.warn(
                    "could not check that %s is free, because the firewall of %s blocks UDP port 9",
                    probe.get(Fact.NOT_SENT), prober().orElseThrow());
        }
    }

    private void check(VirtualIp ip, Node node, ApplyPlan plan) {
        VirtualIpHost host = on(node.host());
        String where = "%s (%s)".formatted(node.name(), node.spec().host());
        if (host.hasAddressAs("local") && !manages(host)) {
            plan.refuse(
                    "virtual_ip %s is in use on %s; choose a free address, or remove it there, and from any keepalived of your own",
                    ip.host(), where);
        } else if (host.hasAddressAs("broadcast") || host.networks().stream().anyMatch(ip::is)) {
            plan.refuse(
                    "virtual_ip %s is the network's own or broadcast address; choose another one",
                    ip.host());
        }
        if (!hosts.containsKey(node.spec().host())
                || host.has(Fact.ERROR)
                || !node.canLead() && service(node).isEmpty()) {
            return;
        }
        Optional<String> obstacle = obstacle(ip, host, where);
        // A fault of one host must not stop the upkeep of a cluster that has the address.
        if (manages(host)) {
            obstacle.ifPresent(it -> plan.warn("%s", it));
        } else {
            obstacle.ifPresent(it -> plan.refuse("%s", it));
        }
    }

    private static Optional<String> obstacle(VirtualIp ip, VirtualIpHost host, String where) {
        if (host.has(Fact.MISSING)) {
            return Optional.of(
                    "%s: virtual_ip needs the program %s; install its package"
                            .formatted(
                                    where,
                                    host.get(Fact.MISSING).lines().findFirst().orElseThrow()));
        }
        if (host.device().isEmpty()) {
            return Optional.of(
                    "%s has no interface in the network of virtual_ip %s; repair its interface, choose an address in the members' network, or give this member the tag nofailover"
                            .formatted(where, ip.host()));
        }
        return host.serviceError(where);
    }

    @Override
    public void beforeMembers(ApplyPlan plan) {
        Map<String, KeepalivedService> due = new TreeMap<>();
        for (Node node : facts.nodes()) {
            VirtualIpHost host = on(node.host());
            // A restart without keepalived would remove the address for good.
            service(node)
                    .filter(it -> !host.runs(it) && !host.has(Fact.MISSING))
                    .ifPresent(it -> due.put(node.name(), it));
            if (due.containsKey(node.name()) && manages(host) && host.hasAddressAs("local")) {
                plan.warn(
                        "%s lacks the virtual IP address for up to a second, while its service restarts",
                        node.name());
            }
            host.installedAddress()
                    .filter(old -> ip().filter(ip -> ip.is(old)).isEmpty())
                    .ifPresent(old -> plan.warn("clients can no longer connect to %s", old));
        }
        plan.addFor(
                nodes -> new VirtualIpSteps.Install(nodes, due),
                facts.nodes(),
                node -> due.containsKey(node.name()));
    }

    /** A host that stays under another name or address keeps its service. */
    @Override
    public void beforeRetiring(HostFacts host, ApplyPlan plan) {
        if (on(host).hasFiles()
                && facts.nodes().stream()
                        .noneMatch(node -> node.host().identity().equals(host.identity()))) {
            plan.add(new VirtualIpSteps.Remove(List.of(host.address())));
        }
    }

    @Override
    public void afterMembers(ApplyPlan plan) {
        List<String> unwanted =
                facts.nodes().stream()
                        .filter(node -> on(node.host()).hasFiles() && service(node).isEmpty())
                        .map(node -> node.spec().host())
                        .toList();
        if (!unwanted.isEmpty()) {
            plan.add(new VirtualIpSteps.Remove(unwanted));
        }
        if (ip().isPresent()
                && plan.changesHosts()
                && !plan.awaitsRestore
                && !facts.isStandbyCluster()) {
            plan.add(new VirtualIpSteps.Check(ip().get()));
        }
    }
}
