package io.matriarch.cli.client;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.rest.Answer;
import io.matriarch.engine.rest.RestClient;
import io.matriarch.engine.rest.Unreachable;
import java.net.ConnectException;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLHandshakeException;

/** Over HTTP. The client is made when the first request is sent: most commands send none. */
public final class RestMemberApi implements MemberApi {
    private final CtlConfig config;
    private Optional<RestClient> client = Optional.empty();
    private Optional<RestClient> anonymous = Optional.empty();

    public RestMemberApi(CtlConfig config) {
        this.config = config;
    }

    @Override
    public ApiAnswer send(
            Member member,
            String method,
            String path,
            Optional<Map<String, Object>> body,
            Duration limit)
            throws ApiException {
        String url =
                member.apiUrl()
                        .orElseThrow(
                                () ->
                                        new ApiException(
                                                "member "
                                                        + member.name()
                                                        + " has not published an api_url",
                                                false,
                                                null));
        return send(client(), url, method, path, body, limit);
    }

    @Override
    public ApiAnswer get(String url, String path, Duration limit) throws ApiException {
        // Without TLS, the password would be sent in clear text, and an unusable key does not
        // matter.
        return send(
                url.startsWith("http://") ? anonymous() : client(),
                url,
                "GET",
                path,
                Optional.empty(),
                limit);
    }

    private static ApiAnswer send(
            RestClient client,
            String url,
            String method,
            String path,
            Optional<Map<String, Object>> body,
            Duration limit)
            throws ApiException {
        try {
            Answer answer = client.send(method, url, path, body.map(Json::spaced), limit).get();
            return new ApiAnswer(answer.status(), answer.body());
        } catch (ExecutionException e) {
            throw noAnswer(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException("interrupted while waiting for " + url, true, e);
        }
    }

    private synchronized RestClient anonymous() {
        if (anonymous.isEmpty()) {
            Optional<String> none = Optional.empty();
            anonymous =
                    Optional.of(
                            RestClient.ofOperator(
                                    new CtlConfig(
                                            false, none, none, none, none, none, none, List.of())));
        }
        return anonymous.get();
    }

    private synchronized RestClient client() {
        if (client.isEmpty()) {
            try {
                client = Optional.of(RestClient.ofOperator(config));
            } catch (IllegalArgumentException e) {
                throw new CtlError(e.getMessage(), e);
            }
        }
        return client.get();
    }

    private static ApiException noAnswer(Throwable failure) {
        Throwable known = failure instanceof CompletionException ? failure.getCause() : failure;
        Throwable cause = known instanceof Unreachable ? known.getCause() : known;
        return new ApiException(String.valueOf(known.getMessage()), !neverSent(cause), known);
    }

    /** Failures that come before the first byte of the request. */
    private static boolean neverSent(Throwable cause) {
        return cause instanceof ConnectException
                || cause instanceof HttpConnectTimeoutException
                || cause instanceof UnresolvedAddressException
                || cause instanceof UnknownHostException
                || cause instanceof SSLHandshakeException
                || cause instanceof URISyntaxException;
    }
}
