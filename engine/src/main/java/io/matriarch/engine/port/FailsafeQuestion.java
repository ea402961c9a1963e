package io.matriarch.engine.port;

import io.matriarch.engine.model.Lsn;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A leader that gets no answer of the store asks whether it may go on: the body of {@code POST
 * /failsafe}.
 *
 * @param leader its name
 * @param connUrl of its PostgreSQL; empty text if it does not tell
 * @param apiUrl likewise
 * @param slots how far its replication slots are, which nobody can read in the store now
 * @param reliance how long it relies on the acknowledgement; Patroni and older releases do not say
 * @param path the namespace and scope of the leader's cluster; the same leaders do not say
 * @param member the member that the request is meant for; likewise
 */
public record FailsafeQuestion(
        String leader,
        String connUrl,
        String apiUrl,
        Map<String, Lsn> slots,
        Optional<Duration> reliance,
        Optional<String> path,
        Optional<String> member) {
    /** The response header with the {@link #recipient}. */
    public static final String RECIPIENT_HEADER = "matriarch-member";

    public FailsafeQuestion {
        slots = Collections.unmodifiableMap(new TreeMap<>(slots));
    }

    /** A request that names no recipient. */
    public FailsafeQuestion(
            String leader,
            String connUrl,
            String apiUrl,
            Map<String, Lsn> slots,
            Optional<Duration> reliance) {
        this(leader, connUrl, apiUrl, slots, reliance, Optional.empty(), Optional.empty());
    }

    /** The same request for this member. */
    public FailsafeQuestion forMember(String name) {
        return new FailsafeQuestion(
                leader, connUrl, apiUrl, slots, reliance, path, Optional.of(name));
    }

    /** The same request in the cluster with this namespace and scope. */
    public FailsafeQuestion inCluster(String value) {
        return new FailsafeQuestion(
                leader, connUrl, apiUrl, slots, reliance, Optional.of(value), member);
    }

    /** The cluster and the member as an acknowledgement names them, safe for an HTTP header. */
    public Optional<String> recipient() {
        return path.flatMap(
                cluster ->
                        member.map(
                                name ->
                                        URLEncoder.encode(
                                                        cluster + "/" + name,
                                                        StandardCharsets.UTF_8)
                                                .replace("%2F", "/")));
    }
}
