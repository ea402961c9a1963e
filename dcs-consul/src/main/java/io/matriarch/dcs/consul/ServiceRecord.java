package io.matriarch.dcs.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.MemberEntry;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member as a service of the local agent ({@code register_service}), so that clients find the
 * primary by Consul's DNS. It follows the member record, and is written when it has changed, when
 * the last attempt failed, or when the agent has lost it. Its failures never fail the member
 * record. Safe for use by any thread.
 */
final class ServiceRecord {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceRecord.class);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final int LONGEST_NAME = 230;
    private static final int DEFAULT_PORT = 5432;
    private static final Set<String> ROLES = Set.of("primary", "replica", "standby_leader");

    /** How many session ttls a service may be critical before Consul removes it. */
    private static final int TTLS = 10;

    /** Surely no registration. */
    private static final Optional<Optional<String>> NONE = Optional.of(Optional.empty());

    private record Reloaded(Optional<ConsulSettings.Registration> how) {}

    private final String scope;
    private final String id;
    private final Calls calls;

    /** What a reload brought that no {@link #keep} has taken up. */
    private final AtomicReference<Optional<Reloaded>> reloaded =
            new AtomicReference<>(Optional.empty());

    private final ReentrantLock keeping = new ReentrantLock();
    private Optional<ConsulSettings.Registration> how;

    /**
     * What the agent was last given: a registration, or none. Unknown after a failure, and during a
     * transient state.
     */
    private Optional<Optional<String>> standing;

    /** When to check that the agent still has the service; empty before the first registration. */
    private Optional<Deadline> nextCheck = Optional.empty();

    /** The failure that was logged last; empty after a success. */
    private Optional<String> lastFailure = Optional.empty();

    /**
     * @param how the member is registered, if it is
     */
    ServiceRecord(
            String scope, String member, Optional<ConsulSettings.Registration> how, Calls calls) {
        this.scope = scope;
        this.id = scope + "/" + member;
        this.how = how;
        this.calls = calls;
        this.standing = how.isPresent() ? Optional.empty() : NONE;
    }

    /**
     * From the next {@link #keep} on; a service that stands is registered anew or removed. Comes
     * from any thread, and does not wait for the agent.
     */
    void registration(Optional<ConsulSettings.Registration> changed) {
        reloaded.set(Optional.of(new Reloaded(changed)));
    }

    private void takeUp(Reloaded changed) {
        boolean stood = how.isPresent() || !standing.equals(NONE);
        how = changed.how();
        standing = how.isPresent() || stood ? Optional.empty() : NONE;
    }

    /**
     * Brings the registration in line with the member record, unless another call is at it: waiting
     * for that one's answer could cost this one its deadline, and the next one makes up for it.
     *
     * @param sessionTtl by which Consul's patience with a service that is down is counted
     */
    void keep(MemberEntry me, Duration sessionTtl, Deadline deadline) {
        if (!keeping.tryLock()) {
            return;
        }
        try {
            keepAlone(me, sessionTtl, deadline);
        } finally {
            keeping.unlock();
        }
    }

    private void keepAlone(MemberEntry me, Duration sessionTtl, Deadline deadline) {
        reloaded.getAndSet(Optional.empty()).ifPresent(this::takeUp);
        try {
            keep(wanted(me, sessionTtl), sessionTtl, deadline.atMost(PATIENCE));
        } catch (IllegalArgumentException e) {
            warnOnce("update", e.getMessage());
        }
    }

    private void warnOnce(String action, String reason) {
        String failure =
                "could not %s the registration of Consul service %s: %s"
                        .formatted(action, id, reason);
        if (lastFailure.filter(failure::equals).isEmpty()) {
            LOG.warn("{}", failure);
        }
        lastFailure = Optional.of(failure);
    }

    private void keep(Optional<Optional<String>> wanted, Duration sessionTtl, Deadline deadline) {
        boolean unchanged = wanted.equals(standing);
        if (unchanged && nextCheck.filter(Deadline::passed).isEmpty()) {
            return;
        }
        nextCheck = Optional.of(Deadline.after(deadline.ticker(), sessionTtl));
        if (unchanged) {
            if (wanted.flatMap(body -> body).isEmpty() || !isMissing(deadline)) {
                return;
            }
            LOG.warn(
                    "the Consul agent has lost service {} or its health check; registering it again",
                    id);
        }
        standing = Optional.empty();
        if (wanted.isEmpty()) {
            return;
        }
        try {
            Answer answer =
                    calls.callAgent("complete the request", request(wanted.get()), deadline);
            // An agent that does not know the service has nothing to remove.
            if (answer.ok() || answer.missing() && wanted.get().isEmpty()) {
                standing = wanted;
                lastFailure = Optional.empty();
            } else {
                warnOnce("update", answer.toString());
            }
        } catch (DcsException e) {
            warnOnce("update", e.getMessage());
        }
    }

    /**
     * An agent loses a service when it restarts without its files, or when the health check fails
     * for long. The check cannot exist without the service, so one request covers both.
     */
    private boolean isMissing(Deadline deadline) {
        Ask checks =
                Ask.get("/v1/agent/checks")
                        .with("filter", "ServiceName == \"" + serviceName(scope) + "\"");
        try {
            Answer answer = calls.callAgent("list the health checks", checks, deadline);
            if (answer.ok()) {
                JsonObject found = JsonParser.parseString(answer.text()).getAsJsonObject();
                lastFailure = Optional.empty();
                return !found.has("service:" + id);
            }
            warnOnce("check", answer.toString());
        } catch (DcsException | JsonParseException | IllegalStateException e) {
            warnOnce("check", e.getMessage());
        }
        return false;
    }

    private Ask request(Optional<String> body) {
        return body.map(json -> Ask.put("/v1/agent/service/register", json))
                .orElseGet(() -> Ask.put("/v1/agent/service/deregister/" + Ask.encoded(id), ""));
    }

    /** A registration, an end of it, or neither in a state that passes. */
    private Optional<Optional<String>> wanted(MemberEntry me, Duration sessionTtl) {
        if (how.isEmpty() || me.state().equals("stopped")) {
            return NONE;
        }
        if (!me.state().equals("running") || !ROLES.contains(me.role())) {
            return Optional.empty();
        }
        Map<String, String> fields = me.value().fields();
        Optional<URI> server = Optional.ofNullable(fields.get("conn_url")).map(URI::create);
        Optional<URI> api = Optional.ofNullable(fields.get("api_url")).map(URI::create);
        if (server.isEmpty() || api.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                Optional.of(body(how.get(), me.role(), server.get(), api.get(), sessionTtl)));
    }

    private String body(
            ConsulSettings.Registration how,
            String role,
            URI server,
            URI api,
            Duration sessionTtl) {
        JsonObject check = new JsonObject();
        check.addProperty("HTTP", api.resolve("/" + role).toString());
        check.addProperty("Interval", how.interval());
        check.addProperty(
                "DeregisterCriticalServiceAfter", Session.text(sessionTtl.multipliedBy(TTLS)));
        how.tlsServerName().ifPresent(name -> check.addProperty("TLSServerName", name));
        JsonArray tags = new JsonArray();
        how.tags().forEach(tags::add);
        tags.add(role.replace('_', '-'));
        if (role.equals("primary")) {
            tags.add("master");
        }
        JsonObject service = new JsonObject();
        service.addProperty("ID", id);
        service.addProperty("Name", serviceName(scope));
        Authority place = Authority.of(server);
        service.addProperty("Address", place.host().replaceAll("[\\[\\]]", ""));
        service.addProperty("Port", place.port() < 0 ? DEFAULT_PORT : place.port());
        service.add("Tags", tags);
        service.add("Check", check);
        return service.toString();
    }

    /** A name that DNS allows, made from the scope as the peer makes it. */
    static String serviceName(String scope) {
        StringBuilder name = new StringBuilder();
        scope.toLowerCase(Locale.ROOT)
                .codePoints()
                .forEach(
                        c -> {
                            if (c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '-') {
                                name.appendCodePoint(c);
                            } else if (c == '.' || c == '_' || c == ' ') {
                                name.append('-');
                            } else {
                                name.append(String.format(Locale.ROOT, "u%04d", c));
                            }
                        });
        return name.substring(0, Math.min(LONGEST_NAME, name.length()));
    }
}
