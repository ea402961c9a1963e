package io.matriarch.daemon.check;

import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import io.matriarch.postgres.bootstrap.RunningServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What speaks against a configuration on the machine that the member is to run on, at this moment:
 * ports, programs, directories, certificates, stores.
 */
public final class MachineCheck {
    private static final Duration ANSWER = Duration.ofSeconds(2);
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "::1");

    private final ConfigCheck check;
    private final List<Problem> problems = new ArrayList<>();

    private MachineCheck(ConfigCheck check) {
        this.check = check;
    }

    /**
     * @param ports whether those at which the member will listen are to be tried
     */
    public static List<Problem> problems(ConfigCheck check, boolean ports) {
        MachineCheck machine = new MachineCheck(check);
        if (ports) {
            machine.listen("restapi.listen", 8008, machine::isOwnDaemon);
            machine.listen("postgresql.listen", 5432, machine::isOwnServer);
        }
        machine.connectAddress("restapi", 8008);
        machine.connectAddress("postgresql", 5432);
        machine.problems.addAll(new Certificates(check).problems());
        machine.problems.addAll(new StoreAddresses(check).problems());
        machine.problems.addAll(new Programs(check).problems());
        return machine.problems;
    }

    /** Whether it is this very member that listens there. */
    private interface Own {
        boolean listensAt(HostPort address);
    }

    private void listen(String path, int defaultPort, Own own) {
        Optional<HostPort> address = check.address(path, defaultPort);
        address.flatMap(ListenAddress::obstacle)
                .filter(obstacle -> !own.listensAt(address.get()))
                .ifPresent(
                        obstacle ->
                                wrong(
                                        path,
                                        // The system has no other way to tell this from the rest.
                                        obstacle.contains("in use")
                                                ? "Port "
                                                        + address.get().port()
                                                        + " is already in use."
                                                : obstacle));
    }

    private boolean isOwnServer(HostPort address) {
        return check.text("postgresql.data_dir")
                .filter(directory -> RunningServer.listens(Path.of(directory), address.port()))
                .isPresent();
    }

    private boolean isOwnDaemon(HostPort address) {
        return check.config().filter(config -> answers(config, address)).isPresent();
    }

    private static boolean answers(LocalConfig config, HostPort address) {
        boolean tls = config.restapi().flatMap(RestApiConfig::certFile).isPresent();
        String host = address.isEveryAddress() ? "localhost" : address.host();
        String url = (tls ? "https://" : "http://") + new HostPort(List.of(host), address.port());
        try {
            RestResponse response = RestClient.ofMember(config.ctl()).get(url, "/patroni", ANSWER);
            return response.as(StatusDocument.class)
                    .flatMap(StatusDocument::patroni)
                    .filter(daemon -> daemon.name().equals(Optional.of(config.name())))
                    .flatMap(StatusDocument.Identity::scope)
                    .equals(Optional.of(config.scope().name()));
        } catch (NoResponseException | IllegalArgumentException e) {
            return false; // somebody else listens there, or one that cannot be asked
        }
    }

    private void connectAddress(String section, int defaultPort) {
        String path = section + ".connect_address";
        String listen = section + ".listen";
        Optional<HostPort> address = check.address(path, defaultPort);
        String host = address.map(HostPort::host).orElse("");
        if (address.filter(HostPort::isEveryAddress).isPresent()) {
            wrong(
                    path,
                    "must not contain \"0.0.0.0\", \"*\", \"::\": other members cannot connect to it");
        } else if (LOOPBACK.contains(host)) {
            warn(path, "is a loopback address: members on other hosts cannot connect to it");
        } else if (address.isPresent()
                && check.address(listen, defaultPort)
                        .filter(it -> LOOPBACK.containsAll(it.hosts()))
                        .isPresent()) {
            warn(
                    listen,
                    "has only loopback addresses, so other members cannot connect to %s; add that address"
                            .formatted(host));
        }
    }

    private void warn(String path, String why) {
        problems.add(check.problem(Grade.WARNING, path, why));
    }

    private void wrong(String path, String why) {
        problems.add(check.problem(Grade.ERROR, path, "didn't pass validation: " + why));
    }
}
