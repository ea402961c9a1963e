package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.generate.KeepalivedService;
import io.matriarch.cli.generate.VirtualIp;
import io.matriarch.cli.maintenance.Poller;
import io.matriarch.engine.host.HostRequest;
import io.matriarch.engine.host.VirtualIpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps for {@code virtual_ip}. */
final class VirtualIpSteps {
    private VirtualIpSteps() {}

    /**
     * @param services by the names of the nodes
     */
    record Install(List<Node> nodes, Map<String, KeepalivedService> services) implements Step {
        @Override
        public String title() {
            return "set up the virtual IP address %s on %s"
                    .formatted(services.get(nodes.get(0).name()).ip().host(), Step.names(nodes));
        }

        @Override
        public void run(StepRunner runner) {
            AtOnce.ask(nodes, node -> install(runner, node)).stream()
                    .flatMap(Optional::stream)
                    .forEach(error -> runner.report("Warning: " + error));
        }

        private Optional<String> install(StepRunner runner, Node node) {
            KeepalivedService service = services.get(node.name());
            HostRequest request =
                    new VirtualIpRequest.InstallAddress(service.ip().host(), service.files());
            return new VirtualIpHost(runner.ssh().call(node.spec().host(), request))
                    .serviceError(node.name());
        }
    }

    record Remove(List<String> hosts) implements Step {
        @Override
        public String title() {
            return "remove the service for the virtual IP address from " + String.join(", ", hosts);
        }

        @Override
        public void run(StepRunner runner) {
            AtOnce.each(
                    hosts, host -> runner.ssh().call(host, new VirtualIpRequest.RemoveAddress()));
        }
    }

    /** Only warns, because the cluster works without the address. */
    record Check(VirtualIp ip) implements Step {
        private static final Duration LIMIT = Duration.ofSeconds(10);

        @Override
        public String title() {
            return "check that PostgreSQL is reachable at " + ip.host();
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            Poller poller = new Poller(runner.surroundings().nap(), LIMIT);
            Optional<String> failure;
            do {
                failure = new VirtualIpProbe(runner.ssh(), runner.facts()).failure();
            } while (failure.isPresent() && poller.next());
            failure.ifPresent(
                    reason ->
                            runner.report(
                                    "Warning: could not connect to PostgreSQL at %s: %s. If \"matriarchctl explain\" shows the address on the primary, a firewall blocks it, or the network ignores ARP, as most clouds do."
                                            .formatted(ip.host(), reason)));
        }
    }
}
