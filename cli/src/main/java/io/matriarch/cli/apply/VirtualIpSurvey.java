package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.generate.VirtualIp;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.VirtualIpRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Collects the facts for {@link VirtualIpPlanner}. Changes nothing. */
final class VirtualIpSurvey {
    private VirtualIpSurvey() {}

    static SectionPlanner take(Ssh ssh, Facts facts) {
        Optional<VirtualIp> ip = facts.files().cluster().section(VirtualIp.class);
        Optional<String> address = ip.map(VirtualIp::host);
        List<String> reachable =
                facts.hosts()
                        .filter(host -> !host.has(Fact.UNREACHABLE))
                        .map(HostFacts::address)
                        .distinct()
                        .toList();
        Map<String, VirtualIpHost> hosts =
                AtOnce.ask(
                                reachable,
                                it ->
                                        Map.entry(
                                                it,
                                                ask(
                                                        ssh,
                                                        it,
                                                        new VirtualIpRequest.InspectAddress(
                                                                address))))
                        .stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        VirtualIpPlanner planner = new VirtualIpPlanner(facts, hosts, new VirtualIpHost(Map.of()));
        return planner.prober()
                .map(
                        host -> {
                            String device = hosts.get(host).device().orElseThrow();
                            return ask(
                                    ssh,
                                    host,
                                    new VirtualIpRequest.FindNeighbor(
                                            address.orElseThrow(), device));
                        })
                .map(probe -> new VirtualIpPlanner(facts, hosts, probe))
                .orElse(planner);
    }

    private static VirtualIpHost ask(Ssh ssh, String host, VirtualIpRequest request) {
        try {
            return new VirtualIpHost(ssh.call(host, request));
        } catch (StepFailure e) {
            return new VirtualIpHost(Map.of(Fact.ERROR.key(), e.getMessage()));
        }
    }
}
