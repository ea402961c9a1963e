package io.matriarch.dcs.kubernetes;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The Services of the Endpoints: whenever it starts anew, the control plane removes Endpoints that
 * no Service owns. Those that no client connects to are made here, headless, once by each process
 * after its first write of the object. That of the leader is the operator's, because clients use
 * it, and is only looked for.
 */
final class Services {
    private static final Logger LOG = LoggerFactory.getLogger(Services.class);

    /** The caller's own work is done; it waits no longer than this for what comes on top. */
    private static final Duration LONGEST = Duration.ofSeconds(2);

    private final Names names;
    private final Calls calls;
    private final Set<String> done = ConcurrentHashMap.newKeySet();

    Services(Names names, Calls calls) {
        this.names = names;
        this.calls = calls;
    }

    /**
     * @param object the Endpoints that were written
     */
    void ensure(String object, Deadline deadline) {
        if (object.equals(names.leader()) || done.contains(object) || deadline.passed()) {
            return;
        }
        String what = "create the Service " + object;
        try {
            Reply reply = create(what, names.services(), object, deadline);
            if (reply.good() || reply.is(Reply.CONFLICT)) {
                done.add(object);
            } else {
                LOG.warn("could not {}: {}", what, reply.message());
            }
        } catch (DcsException.Misconfigured e) {
            if (lookUp(object, deadline).filter(Reply::good).isEmpty()) {
                LOG.warn("{}, or create the Service manually; not retrying", e.getMessage());
            }
            done.add(object);
        } catch (DcsException e) {
            LOG.warn("{}; retrying at the next write", e.getMessage());
        }
    }

    /**
     * Warns if the primary's Service is missing. Patroni's usual role may create Services but not
     * read them, so the check is a dry run of the creation. If that is forbidden, it is a read.
     */
    void lookForLeaders(Deadline deadline) {
        String object = names.leader();
        if (done.contains(object) || deadline.passed()) {
            return;
        }
        String what = "check for the Service " + object;
        try {
            Reply reply = create(what, names.services() + "?dryRun=All", object, deadline);
            done.add(object);
            if (reply.good()) {
                warnOfMissingPrimaryService(object);
            }
        } catch (DcsException.Misconfigured e) {
            LOG.debug("{}; reading the Service instead", e.getMessage());
            if (lookUp(object, deadline).filter(Reply::missing).isPresent()) {
                warnOfMissingPrimaryService(object);
            }
            done.add(object);
        } catch (DcsException e) {
            LOG.debug("{}; retrying later", e.getMessage());
        }
    }

    private static void warnOfMissingPrimaryService(String object) {
        LOG.warn(
                "Service \"{}\" does not exist, so a restart of the Kubernetes control plane will"
                        + " delete its Endpoints, which hold the leader lease; create the Service,"
                        + " without a selector",
                object);
    }

    /** Reads a Service. The result is empty if that is forbidden or there is no response. */
    private Optional<Reply> lookUp(String object, Deadline deadline) {
        ApiRequest request =
                ApiRequest.get("read the Service " + object, names.services() + "/" + object);
        try {
            return Optional.of(calls.call(request, deadline.atMost(LONGEST)));
        } catch (DcsException e) {
            LOG.debug("{}", e.getMessage());
            return Optional.empty();
        }
    }

    private Reply create(String what, String target, String object, Deadline deadline) {
        ObjectNode body = Json.object();
        body.put("apiVersion", "v1").put("kind", "Service");
        ObjectNode metadata = body.putObject("metadata");
        metadata.put("name", object);
        ObjectNode labels = metadata.putObject("labels");
        names.labels().forEach(labels::put);
        body.putObject("spec").put("clusterIP", "None");
        return calls.call(ApiRequest.create(what, target, body), deadline.atMost(LONGEST));
    }
}
