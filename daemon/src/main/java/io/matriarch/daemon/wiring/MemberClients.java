package io.matriarch.daemon.wiring;

import io.matriarch.daemon.http.ProcessIdentity;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.config.LocalConfig;

/** The clients for the REST API of other members. A reload replaces them. */
final class MemberClients {
    private volatile RestClient client;
    private volatile RestClient diagnosticClient;

    /**
     * @throws IllegalArgumentException if a TLS file is unusable
     */
    void open(LocalConfig config) {
        client = RestClient.ofMember(config.ctl());
        diagnosticClient = RestClient.ofMember(config.ctl());
    }

    RestClient forCluster() {
        return client;
    }

    /** For the status page and the problem checks, which must not delay an election's requests. */
    RestClient forDiagnostics() {
        return diagnosticClient;
    }

    /**
     * On Kubernetes, the member key does not expire, and another Pod can get its address (decision
     * 0052).
     */
    boolean isDuplicate(LocalConfig config, String apiUrl) {
        boolean mayBeReused = config.dcs().name().equals("kubernetes");
        return ProcessIdentity.isOtherDaemon(client, apiUrl, config.scope().name(), config.name())
                && !(mayBeReused
                        && ProcessIdentity.isUnrelatedServer(
                                client, apiUrl, config.scope().name(), config.name()));
    }
}
