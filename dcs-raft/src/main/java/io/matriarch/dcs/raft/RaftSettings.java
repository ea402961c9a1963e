package io.matriarch.dcs.raft;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Section;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The YAML section, checked.
 *
 * @param self where the member of the store in this process is reached by the others; none if there
 *     is none
 * @param bind where it listens
 * @param partners the other members
 * @param dataDir where it keeps its log
 * @param electionMin how long a member waits for a leader at least before it stands itself
 * @param electionMax how long at most
 * @param connectionTimeout how long a call between members may take
 * @param witness whether a member of the store runs here without a member of the cluster
 * @param password proves to the others that this one belongs to them
 * @param tls certificates that do the same
 * @param routes where a client in this process reaches a member, if not under its address
 * @param allowlist who may connect without credentials, besides the members
 */
record RaftSettings(
        Optional<Address> self,
        Address bind,
        List<Address> partners,
        Path dataDir,
        Duration electionMin,
        Duration electionMax,
        Duration connectionTimeout,
        boolean witness,
        Optional<String> password,
        Optional<TlsFiles> tls,
        Map<Address, Address> routes,
        Allowlist allowlist) {
    /** Makes a section open a voter without a member; set by the daemon's witness command. */
    static final String WITNESS = "witness";

    private static final Logger LOG = LoggerFactory.getLogger(RaftSettings.class);
    private static final List<String> WITHOUT_EFFECT =
            List.of("append_entries_period", "connection_retry_time", "leader_fallback_timeout");

    /** PEM files. */
    record TlsFiles(Path authority, Path certificate, Path key) {}

    static RaftSettings of(Section section) {
        Optional<Address> self =
                section.text("self_addr").map(text -> Address.parse(text, "raft.self_addr"));
        List<Address> partners =
                section.list("partner_addrs").stream()
                        .map(text -> Address.parse(text, "raft.partner_addrs"))
                        .distinct()
                        .toList();
        if (self.isEmpty() && partners.isEmpty()) {
            throw wrong(
                    "raft has neither self_addr nor partner_addrs; set both, or partner_addrs"
                            + " alone for a client");
        }
        if (self.filter(partners::contains).isPresent()) {
            throw wrong(
                    "raft.partner_addrs must not contain self_addr ("
                            + self.get()
                            + "); remove it");
        }
        boolean witness = section.flag(WITNESS, false);
        if (witness && self.isEmpty()) {
            throw wrong("raft.self_addr is not set; a witness requires it");
        }
        Timeouts timeouts = Timeouts.of(section);
        tellWithoutEffect(section);
        return new RaftSettings(
                self,
                section.text("bind_addr")
                        .map(text -> Address.parse(text, "raft.bind_addr"))
                        .or(() -> self)
                        .orElseGet(() -> partners.get(0)),
                partners,
                Path.of(section.text("data_dir").orElse("")).toAbsolutePath(),
                timeouts.min(),
                timeouts.max(),
                timeouts.connection(),
                witness,
                section.text("password"),
                tls(section),
                routes(section),
                Allowlist.of(section.list("allowlist")));
    }

    private static Map<Address, Address> routes(Section section) {
        Map<Address, Address> routes = new HashMap<>();
        for (String route : section.list("routes")) {
            String[] ends = route.split("=", 2);
            if (ends.length != 2) {
                throw wrong("raft.routes must be a list of ADDRESS:PORT=ADDRESS:PORT; correct it");
            }
            routes.put(
                    Address.parse(ends[0].trim(), "raft.routes"),
                    Address.parse(ends[1].trim(), "raft.routes"));
        }
        return Map.copyOf(routes);
    }

    private static void tellWithoutEffect(Section section) {
        WITHOUT_EFFECT.stream()
                .filter(key -> section.text(key).isPresent())
                .forEach(
                        key ->
                                LOG.warn(
                                        "raft.{} has no effect in Matriarch: heartbeats are sent"
                                                + " twice per min_timeout, connections are retried at"
                                                + " once, and a leader without a majority commits"
                                                + " nothing; remove it",
                                        key));
    }

    /** What follows from each other if it is not set. */
    private record Timeouts(Duration min, Duration max, Duration connection) {
        private static final Duration SHORTEST = Duration.ofMillis(100);
        private static final Duration MIN = Duration.ofSeconds(1);
        private static final Duration MAX = Duration.ofSeconds(2);
        private static final Duration CONNECTION = Duration.ofMillis(3500);

        static Timeouts of(Section section) {
            Optional<Duration> chosenMax = seconds(section, "max_timeout");
            Duration min =
                    seconds(section, "min_timeout")
                            .orElseGet(() -> chosenMax.map(Timeouts::below).orElse(MIN));
            Duration max = chosenMax.orElseGet(() -> longer(MAX, min.multipliedBy(2)));
            if (min.compareTo(SHORTEST) < 0 || max.compareTo(min) <= 0) {
                throw wrong(
                        "raft.max_timeout must be greater than raft.min_timeout, and"
                                + " raft.min_timeout must be at least 0.1 s");
            }
            Duration connection =
                    seconds(section, "connection_timeout").orElseGet(() -> longer(CONNECTION, max));
            if (connection.compareTo(max) < 0) {
                throw wrong(
                        "raft.connection_timeout must not be less than raft.max_timeout (%s s); raise"
                                        .formatted(max.toMillis() / 1e3)
                                + " it, or lower raft.max_timeout");
            }
            return new Timeouts(min, max, connection);
        }

        private static Duration below(Duration max) {
            Duration half = max.dividedBy(2);
            return longer(SHORTEST, half.compareTo(MIN) < 0 ? half : MIN);
        }

        private static Duration longer(Duration one, Duration other) {
            return one.compareTo(other) > 0 ? one : other;
        }

        private static Optional<Duration> seconds(Section section, String key) {
            return section.text(key).map(text -> seconds(text, key));
        }

        private static Duration seconds(String text, String key) {
            Supplier<DcsException.Misconfigured> unusable =
                    () ->
                            wrong(
                                    "raft."
                                            + key
                                            + " must be a number of seconds, greater than 0 and at"
                                            + " most 3600");
            try {
                double value = Double.parseDouble(text);
                if (!(value > 0) || value > 3600) {
                    throw unusable.get();
                }
                return Duration.ofNanos((long) (value * 1e9));
            } catch (NumberFormatException e) {
                throw unusable.get();
            }
        }
    }

    private static Optional<TlsFiles> tls(Section section) {
        List<Optional<String>> files =
                Stream.of(
                                file(section, "cafile", "cacert"),
                                file(section, "certfile", "cert"),
                                file(section, "keyfile", "key"))
                        .toList();
        if (files.stream().noneMatch(Optional::isPresent)) {
            return Optional.empty();
        }
        if (files.get(0).isEmpty() || files.get(1).isEmpty()) {
            throw wrong(
                    "raft needs cafile and certfile together, because members authenticate each"
                            + " other; set both, and keyfile unless the key is in certfile");
        }
        if (section.text("password").isPresent()) {
            throw wrong("raft has both a password and certificates; remove one of them");
        }
        Path certificate = Path.of(files.get(1).get());
        return Optional.of(
                new TlsFiles(
                        Path.of(files.get(0).get()),
                        certificate,
                        files.get(2).map(Path::of).orElse(certificate)));
    }

    /** The other stores' sections have the other spelling. */
    private static Optional<String> file(Section section, String key, String elsewhere) {
        Optional<String> file = section.text(key);
        Optional<String> other = section.text(elsewhere);
        if (file.isPresent() && other.isPresent()) {
            throw wrong(
                    "raft has both "
                            + key
                            + " and "
                            + elsewhere
                            + ", which are two names for the same setting; remove one of them");
        }
        return file.or(() -> other);
    }

    private static DcsException.Misconfigured wrong(String sentence) {
        return new DcsException.Misconfigured(sentence);
    }

    /** All members of the store, the own one first. */
    List<Address> members() {
        List<Address> all = new ArrayList<>();
        self.ifPresent(all::add);
        all.addAll(partners);
        return List.copyOf(all);
    }

    /** All members by other ways, for the key {@code routes}. */
    List<String> rerouted(UnaryOperator<InetSocketAddress> way) {
        return members().stream()
                .map(
                        member -> {
                            Address now = routes.getOrDefault(member, member);
                            InetSocketAddress other =
                                    way.apply(new InetSocketAddress(now.host(), now.port()));
                            return member
                                    + "="
                                    + new Address(other.getHostString(), other.getPort());
                        })
                .toList();
    }

    /** Names no secret. */
    @Override
    public String toString() {
        return "raft " + members();
    }
}
