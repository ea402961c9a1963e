package io.matriarch.engine.rest;

import io.matriarch.engine.codec.InputLimits;
import io.matriarch.engine.codec.Product;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.spi.tls.NoTls;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Calls the REST API of members. An answer of any status is an {@link Answer}; none within the
 * budget is {@link Unreachable}. Safe for use by any thread; all its own threads are daemon threads
 * and end when it is idle.
 */
public final class RestClient {
    /** The largest response that a tool reads. A snapshot contains all keys of the cluster. */
    private static final int MAX_RESPONSE_BYTES = 4 * InputLimits.MAX_BYTES;

    private static final int THREADS = 3;

    /** In place of a name: the server is called by its own, or need not prove one. */
    private static final String ANY = "";

    private final ThreadPoolExecutor executor = executor();
    private final HttpClient plain;
    private final boolean insecure;
    private final int maxResponseBytes;

    /**
     * Makes a client for TLS, with the name that a server has to prove if it is called by its
     * address.
     */
    private final Function<String, HttpClient> maker;

    private final Map<String, HttpClient> byName = new ConcurrentHashMap<>();
    private final Optional<String> authorization;

    private RestClient(
            CtlConfig config, boolean insecure, Duration connectTimeout, int maxResponseBytes) {
        this.insecure = insecure;
        this.maxResponseBytes = maxResponseBytes;
        plain = client(new NoTls(), connectTimeout);
        maker =
                name ->
                        client(
                                name.equals(ANY)
                                        ? TlsContexts.client(config, insecure)
                                        : TlsContexts.clientOf(config, name),
                                connectTimeout);
        if (config.certFile().isPresent() || config.caCert().isPresent()) {
            // A file that cannot be used is told at once.
            byName.computeIfAbsent(ANY, maker);
        }
        authorization =
                config.username()
                        .map(
                                name ->
                                        "Basic "
                                                + Base64.getEncoder()
                                                        .encodeToString(
                                                                (name
                                                                                + ":"
                                                                                + config.password()
                                                                                        .orElse(""))
                                                                        .getBytes(
                                                                                StandardCharsets
                                                                                        .UTF_8)));
    }

    private HttpClient client(SSLContext tls, Duration connectTimeout) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectTimeout)
                .followRedirects(HttpClient.Redirect.NEVER)
                .sslContext(tls)
                .executor(executor)
                .build();
    }

    /**
     * As an operator's tool: servers are verified unless the configuration says otherwise.
     *
     * @throws IllegalArgumentException if a TLS file is unusable
     */
    public static RestClient ofOperator(CtlConfig config) {
        return new RestClient(config, config.insecure(), Duration.ofSeconds(3), MAX_RESPONSE_BYTES);
    }

    /**
     * As a member that calls others: with a client certificate their chain is verified, but never
     * their name.
     *
     * @throws IllegalArgumentException if a TLS file is unusable
     */
    public static RestClient ofMember(CtlConfig config) {
        return new RestClient(config, true, Duration.ofSeconds(2), InputLimits.MAX_BYTES);
    }

    /**
     * @param url a member's api_url; its path is replaced
     * @param budget for everything, the connection included
     */
    public Answer get(String url, String path, Duration budget) throws Unreachable {
        return call("GET", url, path, Optional.empty(), budget);
    }

    public Answer post(String url, String path, String body, Duration budget) throws Unreachable {
        return call("POST", url, path, Optional.of(body), budget);
    }

    public Answer patch(String url, String path, String body, Duration budget) throws Unreachable {
        return call("PATCH", url, path, Optional.of(body), budget);
    }

    public Answer put(String url, String path, String body, Duration budget) throws Unreachable {
        return call("PUT", url, path, Optional.of(body), budget);
    }

    public Answer delete(String url, String path, Duration budget) throws Unreachable {
        return call("DELETE", url, path, Optional.empty(), budget);
    }

    /**
     * The same without waiting. The stage completes with the answer, or exceptionally with {@link
     * Unreachable}, soon after the budget at the latest.
     */
    public CompletableFuture<Answer> send(
            String method, String url, String path, Optional<String> body, Duration budget) {
        ApiAddress to;
        try {
            to = ApiAddress.of(url);
        } catch (URISyntaxException e) {
            return CompletableFuture.failedFuture(
                    new Unreachable("\"" + url + "\" is not a valid REST API address", e));
        }
        Exchange exchange = new Exchange();
        return begin(to, path, exchange, uri -> request(method, uri, body, budget))
                .orTimeout(Math.max(1, budget.toMillis()), TimeUnit.MILLISECONDS)
                .handle(
                        (response, failure) -> {
                            if (failure == null) {
                                return answer(response);
                            }
                            // The client's own timeout ends with the headers; a body may still
                            // hang.
                            exchange.giveUp();
                            throw new CompletionException(unreachable(to, failure, budget));
                        });
    }

    /** What the client works on, once it does. */
    private static final class Exchange {
        private Optional<CompletableFuture<?>> begun = Optional.empty();
        private boolean givenUp;

        synchronized <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> sending) {
            if (givenUp) {
                return CompletableFuture.failedFuture(
                        new TimeoutException("timed out before the request was sent"));
            }
            CompletableFuture<T> sent = sending.get();
            begun = Optional.of(sent);
            return sent.copy();
        }

        synchronized void giveUp() {
            givenUp = true;
            begun.ifPresent(sent -> sent.cancel(true));
        }
    }

    private CompletableFuture<HttpResponse<String>> begin(
            ApiAddress to, String path, Exchange exchange, Function<URI, HttpRequest> request) {
        HttpResponse.BodyHandler<String> text = response -> new LimitedBody(maxResponseBytes);
        // The caller waits neither for a name service nor for TLS to be set up.
        if (to.isPlain() && (!isTls(to) || byName.containsKey(ANY))) {
            return exchange.begin(
                    () -> clientOf(to).sendAsync(request.apply(to.named(path)), text));
        }
        return CompletableFuture.supplyAsync(
                        () -> {
                            HttpClient client = clientOf(to);
                            URI uri = to.isPlain() ? to.named(path) : resolved(to, path);
                            return exchange.begin(() -> client.sendAsync(request.apply(uri), text));
                        },
                        executor)
                .thenCompose(sent -> sent);
    }

    private static URI resolved(ApiAddress to, String path) {
        try {
            return to.resolved(path);
        } catch (UnknownHostException e) {
            throw new CompletionException(e);
        }
    }

    private HttpClient clientOf(ApiAddress to) {
        if (!isTls(to)) {
            return plain;
        }
        return byName.computeIfAbsent(
                insecure || to.isPlain() ? ANY : to.place().asciiHost(), maker);
    }

    private static boolean isTls(ApiAddress to) {
        return to.scheme().equals("https");
    }

    private Answer call(
            String method, String url, String path, Optional<String> body, Duration budget)
            throws Unreachable {
        try {
            return send(method, url, path, body, budget).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Unreachable unreachable) {
                throw unreachable;
            }
            throw new Unreachable(
                    "could not send a request to " + url + ": " + e.getCause().getMessage(),
                    e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Unreachable("the request to " + url + " was interrupted", e);
        }
    }

    private HttpRequest request(String method, URI uri, Optional<String> body, Duration budget) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri)
                        .timeout(
                                budget.isZero() || budget.isNegative()
                                        ? Duration.ofMillis(1)
                                        : budget)
                        .header("User-Agent", "Matriarch/" + Product.version())
                        .method(
                                method,
                                body.map(HttpRequest.BodyPublishers::ofString)
                                        .orElseGet(HttpRequest.BodyPublishers::noBody));
        body.ifPresent(text -> request.header("Content-Type", "application/json"));
        authorization.ifPresent(value -> request.header("Authorization", value));
        return request.build();
    }

    private static Answer answer(HttpResponse<String> response) {
        Map<String, String> headers = new LinkedHashMap<>();
        response.headers()
                .map()
                .forEach(
                        (name, values) ->
                                headers.put(
                                        name.toLowerCase(java.util.Locale.ROOT), values.get(0)));
        return new Answer(response.statusCode(), response.body(), headers);
    }

    private static Unreachable unreachable(ApiAddress to, Throwable failure, Duration budget) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        boolean late =
                cause instanceof TimeoutException
                        || cause instanceof java.net.http.HttpTimeoutException;
        String why =
                late
                        ? "no response within " + budget.toMillis() + " ms"
                        : cause instanceof UnknownHostException
                                        || cause.getCause() instanceof UnresolvedAddressException
                                ? "could not resolve the host name"
                                : cause instanceof java.net.ConnectException
                                        ? "connection refused"
                                        : cause.getMessage() == null
                                                ? cause.getClass().getSimpleName()
                                                : cause.getMessage();
        return new Unreachable(to + " is not reachable: " + why, cause);
    }

    private static ThreadPoolExecutor executor() {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(
                        THREADS,
                        THREADS,
                        10,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        task -> {
                            Thread thread = new Thread(task, "rest-client");
                            thread.setDaemon(true);
                            return thread;
                        });
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }
}
