package io.matriarch.dcs.etcd;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for keys of this scope in etcd v2, whose data is apart from v3 in the same servers.
 *
 * <p>The section {@code etcd} means v2 to the peer and v3 to Matriarch. A member that leads in one
 * of them while members of the same cluster use the other is a split brain, so such a member does
 * not lead. Only asked for under that section's name.
 */
final class OldKeySpace {
    private static final Logger LOG = LoggerFactory.getLogger(OldKeySpace.class);
    private static final Duration LONGEST = Duration.ofSeconds(2);

    /** What one server says. */
    enum Answer {
        EMPTY,
        IN_USE,
        UNKNOWN
    }

    private final Keys keys;
    private final Endpoints endpoints;
    private final Supplier<Optional<EtcdSettings.Credentials>> credentials;
    private final PlainHttp http;

    /** Whether the last look that was answered found keys. */
    private volatile boolean seen;

    /**
     * @param credentials asked for at each look: they may be replaced
     */
    OldKeySpace(
            Keys keys,
            Endpoints endpoints,
            Supplier<Optional<EtcdSettings.Credentials>> credentials,
            PlainHttp http) {
        this.keys = keys;
        this.endpoints = endpoints;
        this.credentials = credentials;
        this.http = http;
    }

    /** Lets a caller go on only if no server holds keys of this scope in v2. */
    void mustBeEmpty(Deadline deadline) {
        switch (look(deadline)) {
            case EMPTY:
                return;
            case IN_USE:
                throw new DcsException.Misconfigured(beside());
            default:
                throw new DcsException.NotApplied(
                        "could not check the etcd v2 API for keys under "
                                + keys.folder()
                                + ": no endpoint gave a usable response; if you do not use v2,"
                                + " rename the section from etcd to etcd3");
        }
    }

    /** Whether members that use v2 were seen, as far as is known. */
    boolean inUse() {
        return seen;
    }

    /** Looks whether members that use v2 have turned up, and tells the operator. */
    void watch(Deadline deadline) {
        if (look(deadline) == Answer.IN_USE) {
            LOG.error(beside());
        }
    }

    private String beside() {
        return "found keys under "
                + keys.folder()
                + " in the etcd v2 API: a cluster with the same name uses etcd v2, so this member,"
                + " which uses v3, cannot be the leader; move all members to the etcd3 section,"
                + " then remove the v2 keys";
    }

    private Answer look(Deadline deadline) {
        for (Endpoint endpoint : endpoints.order()) {
            if (deadline.passed()) {
                break;
            }
            try {
                Answer answer = ask(endpoint, deadline);
                if (answer != Answer.UNKNOWN) {
                    seen = answer == Answer.IN_USE;
                    return answer;
                }
            } catch (IOException e) {
                LOG.debug("could not query the v2 API of {}: {}", endpoint, ErrorText.of(e));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Answer.UNKNOWN;
            }
        }
        return Answer.UNKNOWN;
    }

    private Answer ask(Endpoint endpoint, Deadline deadline)
            throws IOException, InterruptedException {
        Duration budget = deadline.atMost(LONGEST).remaining().plusMillis(1);
        String path = "/v2/keys" + keys.path() + "?recursive=true&quorum=true";
        HttpResponse<String> answer =
                http.get(endpoint, path.replace(" ", "%20"), budget, credentials.get());
        LOG.debug("the v2 API of {} returned {}: {}", endpoint, answer.statusCode(), answer.body());
        return judge(answer.statusCode(), answer.body());
    }

    /** Folders may be left over; only a value is a key. Without the API every path is not found. */
    static Answer judge(int status, String body) {
        if (status == 200) {
            return body.contains("\"value\":") ? Answer.IN_USE : Answer.EMPTY;
        }
        return status == 404 ? Answer.EMPTY : Answer.UNKNOWN;
    }
}
