package io.matriarch.engine.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.engine.codec.InputLimits;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.Product;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.tls.TlsContexts;
import io.matriarch.spi.net.HostResolver;
import io.matriarch.spi.net.Resolution;
import io.matriarch.spi.tls.NoTls;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.slf4j.LoggerFactory;

/**
 * The HTTP client for the REST API of members. Safe for use by any thread. It needs no closing,
 * because its threads are daemon threads that end when it is idle.
 */
public final class RestClient implements MemberApi {
    /**
     * The largest response that matriarchctl reads. A snapshot contains all keys of the cluster.
     */
    private static final int MAX_RESPONSE_BYTES = 4 * InputLimits.MAX_BYTES;

    private static final int THREADS = 3;

    /** The server name for a request whose URL has the host name, or that verifies none. */
    private static final String ANY = "";

    /** The server name for a request without the password to a server that is not trusted. */
    private static final String UNTRUSTED = "*";

    private final ThreadPoolExecutor executor = executor();
    private final CtlConfig config;
    private final boolean operator;
    private final BiFunction<String, Throwable, RuntimeException> tlsError;

    /** By the name that the certificate of a server must have if it is called by IP address. */
    private final Map<String, HttpClient> tlsClients = new ConcurrentHashMap<>();

    /** The servers that have been logged as not trusted. */
    private final Set<ApiAddress> untrusted = ConcurrentHashMap.newKeySet();

    private HttpClient plain;

    private RestClient(
            CtlConfig config,
            boolean operator,
            BiFunction<String, Throwable, RuntimeException> tlsError) {
        this.config = config;
        this.operator = operator;
        this.tlsError = tlsError;
    }

    private HttpClient newClient(SSLContext tls) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(operator ? 3 : 2))
                .followRedirects(HttpClient.Redirect.NEVER)
                .sslContext(tls)
                .executor(executor)
                .build();
    }

    /**
     * A client for matriarchctl. It verifies servers unless {@code ctl.insecure} is set, and reads
     * the TLS files for the first request that needs them.
     *
     * @param tlsError makes the exception for an unusable TLS file from a message and a cause
     */
    public static RestClient ofOperator(
            CtlConfig config, BiFunction<String, Throwable, RuntimeException> tlsError) {
        return new RestClient(config, true, tlsError);
    }

    /**
     * A client for the daemon. It sends the password only to a server whose certificate is from the
     * configured CA, and never verifies the host name.
     *
     * <p>A server can close an idle connection just as a request is sent on it. This client then
     * sends the request once more, so it is only for requests that are safe to repeat.
     *
     * @throws IllegalArgumentException if a TLS file is unusable
     */
    public static RestClient ofMember(CtlConfig config) {
        RestClient client = new RestClient(config, false, IllegalArgumentException::new);
        // The HA loop must not wait for either.
        client.plainClient();
        client.loadTlsFiles();
        return client;
    }

    private void loadTlsFiles() {
        if (config.certFile().isEmpty() && config.caCert().isEmpty()) {
            return;
        }
        try {
            tlsClient(ANY);
        } catch (IllegalArgumentException e) {
            throw tlsError.apply(e.getMessage(), e);
        }
    }

    /** Whether a request can be sent to this URL at all. */
    public static boolean isValidUrl(String url) {
        try {
            ApiAddress.of(url);
            return true;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** matriarchctl sends no password here without TLS, because the server may be no member. */
    @Override
    public RestResponse get(String url, String path, Duration timeout) throws NoResponseException {
        boolean login = !operator || !url.startsWith("http://");
        HttpRequest.Builder request = request("GET", Optional.empty(), login);
        return await(url, start(url, path, Optional.of(path), request, timeout));
    }

    public RestResponse post(String url, String path, String body, Duration timeout)
            throws NoResponseException {
        return await(url, sendAsync("POST", url, path, Optional.of(body), timeout));
    }

    @Override
    public RestResponse send(
            Member member,
            String method,
            String path,
            Optional<Map<String, Object>> body,
            Duration timeout)
            throws NoResponseException {
        if (member.apiUrl().isEmpty()) {
            throw new NoResponseException(
                    "member " + member.name() + " has not published an api_url", null);
        }
        String url = member.apiUrl().get();
        return await(url, sendAsync(method, url, path, body.map(Json::spaced), timeout));
    }

    /**
     * Completes with the response, or with a {@link NoResponseException}.
     *
     * @param url its path is replaced
     * @param timeout includes the time to connect
     */
    public CompletableFuture<RestResponse> sendAsync(
            String method, String url, String path, Optional<String> body, Duration timeout) {
        Optional<String> open = Optional.of(path).filter(any -> method.equals("GET"));
        return start(url, path, open, request(method, body, true), timeout);
    }

    /**
     * A POST request that a server also accepts without the password.
     *
     * @param openPath replaces the path if the server must not get the password
     */
    public CompletableFuture<RestResponse> postAsync(
            String url, String path, String openPath, String body, Duration timeout) {
        HttpRequest.Builder request = request("POST", Optional.of(body), true);
        return start(url, path, Optional.of(openPath), request, timeout);
    }

    /**
     * The CA can be one for client certificates only. That must neither prevent an election nor
     * stop a primary, so their requests are repeated without the password.
     *
     * @param openPath for that repetition; empty if the request needs the password
     */
    private CompletableFuture<RestResponse> start(
            String url,
            String path,
            Optional<String> openPath,
            HttpRequest.Builder request,
            Duration timeout) {
        ApiAddress to;
        try {
            to = ApiAddress.of(url);
        } catch (URISyntaxException e) {
            return CompletableFuture.failedFuture(
                    new NoResponseException("\"" + url + "\" is not a valid REST API address", e));
        }
        if (operator && isTls(to)) {
            // Before the timeout begins, because reading the system's CAs can take longer.
            try {
                tlsClient(ANY);
            } catch (IllegalArgumentException e) {
                return CompletableFuture.failedFuture(NoResponseException.of(to, e, timeout));
            }
        }
        long millis = Math.max(1, timeout.toMillis());
        request.timeout(Duration.ofMillis(millis));
        Exchange exchange = new Exchange();
        return attempt(to, path, exchange, request, false)
                .exceptionallyCompose(
                        failure ->
                                withholdsPassword(to, failure) && openPath.isPresent()
                                        ? attempt(to, openPath.get(), exchange, request, true)
                                        : CompletableFuture.failedFuture(failure))
                .orTimeout(millis, TimeUnit.MILLISECONDS)
                .handle(
                        (response, failure) -> {
                            if (failure == null) {
                                return toResponse(response);
                            }
                            // The JDK's timeout ends with the headers, but a body can hang too.
                            exchange.cancel();
                            throw new CompletionException(
                                    NoResponseException.of(to, exchange.cause(failure), timeout));
                        });
    }

    private CompletableFuture<HttpResponse<String>> attempt(
            ApiAddress to,
            String path,
            Exchange exchange,
            HttpRequest.Builder request,
            boolean anonymous) {
        Function<URI, HttpRequest> build =
                uri ->
                        HttpRequest.newBuilder(
                                        request.uri(uri).build(),
                                        (name, value) ->
                                                !anonymous
                                                        || !name.equalsIgnoreCase("Authorization"))
                                .build();
        return begin(to, path, exchange, build, anonymous)
                .exceptionallyCompose(
                        failure ->
                                !operator && exchange.wasDropped(failure)
                                        ? begin(to, path, exchange, build, anonymous)
                                        : CompletableFuture.failedFuture(failure));
    }

    private boolean withholdsPassword(ApiAddress to, Throwable failure) {
        if (!isInsecure()
                || !TlsContexts.verifiesOnlyForPassword(config)
                || !NoResponseException.isUntrustedServer(failure)) {
            return false;
        }
        if (!operator && untrusted.add(to)) {
            LoggerFactory.getLogger(RestClient.class)
                    .warn(
                            "the certificate of {} was not issued by a CA in \"{}\", so the REST API"
                                    + " password is not sent there; the crash handover, the members'"
                                    + " checks, and failsafe mode with Patroni or release 0.4.0 need it;"
                                    + " set ctl.cacert to the CA of the"
                                    + " members' certificates, and reload",
                            to,
                            config.caCert().orElseThrow());
        }
        return true;
    }

    /** A request that can be cancelled before and after it is sent. */
    private static final class Exchange {
        private Optional<CompletableFuture<?>> inFlight = Optional.empty();
        private boolean cancelled;
        private volatile boolean responded;
        private volatile CompletableFuture<?> lookup = CompletableFuture.completedFuture(null);

        CompletableFuture<Resolution> resolve(String host) {
            CompletableFuture<Resolution> started = HostResolver.system().resolve(host);
            lookup = started;
            return started;
        }

        /** A timeout is the fault of DNS if the lookup has not ended. */
        Throwable cause(Throwable failure) {
            return lookup.isDone() ? failure : new UnknownHostException("the lookup timed out");
        }

        /** The server has closed the connection before the headers of a response. */
        boolean wasDropped(Throwable failure) {
            return !responded && NoResponseException.isClosedConnection(failure);
        }

        synchronized <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> sending) {
            if (cancelled) {
                return CompletableFuture.failedFuture(
                        new TimeoutException("timed out before the request was sent"));
            }
            CompletableFuture<T> sent = sending.get();
            inFlight = Optional.of(sent);
            return sent.copy();
        }

        synchronized void cancel() {
            cancelled = true;
            inFlight.ifPresent(sent -> sent.cancel(true));
        }
    }

    private CompletableFuture<HttpResponse<String>> begin(
            ApiAddress to,
            String path,
            Exchange exchange,
            Function<URI, HttpRequest> request,
            boolean anonymous) {
        int maxResponseBytes = operator ? MAX_RESPONSE_BYTES : InputLimits.MAX_BYTES;
        HttpResponse.BodyHandler<String> text =
                response -> {
                    exchange.responded = true;
                    return new LimitedBody(
                            maxResponseBytes,
                            RestResponse.charset(response.headers().firstValue("Content-Type")));
                };
        String host = to.place().asciiHost();
        // The daemon waits neither for DNS nor for TLS to be set up.
        if (HostResolver.isAddress(host) && (!isTls(to) || tlsClients.containsKey(ANY))) {
            return exchange.begin(
                    () ->
                            clientOf(to, true, anonymous)
                                    .sendAsync(request.apply(to.named(path)), text));
        }
        return exchange.resolve(host)
                .thenComposeAsync(
                        found -> {
                            Optional<InetAddress> address = addressToUse(to, found);
                            HttpClient client = clientOf(to, address.isEmpty(), anonymous);
                            URI uri =
                                    address.map(it -> to.at(it, path))
                                            .orElseGet(() -> to.named(path));
                            return exchange.begin(() -> client.sendAsync(request.apply(uri), text));
                        },
                        executor);
    }

    /**
     * Empty if the URL can have the name, which a proxy may need. The JDK's client resolves that
     * name again for each request, even on an open connection.
     */
    private static Optional<InetAddress> addressToUse(ApiAddress to, Resolution found) {
        if (to.isPlain()) {
            return found.fallback();
        }
        if (found.addresses().isEmpty()) {
            throw new CompletionException(new UnknownHostException(to.place().asciiHost()));
        }
        return Optional.of(found.addresses().get(0));
    }

    private HttpClient clientOf(ApiAddress to, boolean byName, boolean anonymous) {
        if (anonymous) {
            return tlsClient(UNTRUSTED);
        }
        return isTls(to)
                ? tlsClient(isInsecure() || byName ? ANY : to.place().asciiHost())
                : plainClient();
    }

    private synchronized HttpClient plainClient() {
        if (plain == null) {
            plain = newClient(new NoTls());
        }
        return plain;
    }

    private HttpClient tlsClient(String serverName) {
        return tlsClients.computeIfAbsent(serverName, name -> newClient(tlsContext(name)));
    }

    private SSLContext tlsContext(String serverName) {
        return switch (serverName) {
            case ANY -> TlsContexts.client(config, isInsecure());
            case UNTRUSTED -> TlsContexts.anonymous();
            default -> TlsContexts.clientOf(config, serverName);
        };
    }

    private boolean isInsecure() {
        return !operator || config.insecure();
    }

    private static boolean isTls(ApiAddress to) {
        return to.scheme().equals("https");
    }

    private static RestResponse await(String url, Future<RestResponse> response)
            throws NoResponseException {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof NoResponseException failure
                    ? failure
                    : new NoResponseException(
                            "could not send a request to " + url + ": " + e.getCause().getMessage(),
                            e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoResponseException("the request to " + url + " was interrupted", e);
        }
    }

    /**
     * @param login whether the request needs the password and the TLS files
     */
    private HttpRequest.Builder request(String method, Optional<String> body, boolean login) {
        HttpRequest.Builder request = HttpRequest.newBuilder();
        request.method(
                method, body.map(BodyPublishers::ofString).orElseGet(BodyPublishers::noBody));
        request.header("User-Agent", "Matriarch/" + Product.version());
        body.ifPresent(text -> request.header("Content-Type", "application/json"));
        if (login) {
            loadTlsFiles();
            config.username()
                    .map(user -> user + ":" + config.password().orElse(""))
                    .map(pair -> Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)))
                    .ifPresent(encoded -> request.header("Authorization", "Basic " + encoded));
        }
        return request;
    }

    private static RestResponse toResponse(HttpResponse<String> response) {
        Map<String, String> headers = new HashMap<>();
        response.headers()
                .map()
                .forEach(
                        (name, values) ->
                                headers.put(name.toLowerCase(Locale.ROOT), values.get(0)));
        return new RestResponse(response.statusCode(), response.body(), Map.copyOf(headers));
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
