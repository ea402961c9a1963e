package io.matriarch.daemon.wiring;

import io.matriarch.daemon.check.ListenAddress;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.tls.TlsContexts;
import java.util.Optional;

/**
 * Finds out whether the REST API can be opened, before anything is done to a server: a daemon that
 * cannot start must leave it alone. A taken port mostly means that another daemon lives.
 */
final class RestAddress {
    private RestAddress() {}

    /**
     * @throws StartFailure one sentence, if the address cannot be used
     * @throws IllegalArgumentException one sentence, if a TLS file cannot
     */
    static void check(RestApiConfig config) throws StartFailure {
        if (config.certFile().isPresent()) {
            TlsContexts.server(config);
        }
        Optional<String> obstacle = ListenAddress.obstacle(config.listen());
        if (obstacle.isPresent()) {
            throw new StartFailure(
                    "the REST API could not listen on "
                            + config.listen()
                            + ": "
                            + obstacle.get()
                            + "; free the address or change restapi.listen");
        }
    }
}
