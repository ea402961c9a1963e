package io.matriarch.engine.host;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.codec.Json;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Each request and each response is one line of JSON. Calls can overlap, so they have numbers. The
 * agent first sends the response number 0. An empty line keeps it alive.
 */
public final class HostProtocol {
    /** Raise it with each change of a request or a fact. Both sides need the same number. */
    public static final String VERSION = "1";

    /**
     * The agent's exit code for another version. Release 0.4.0, which has no agent, also gives it.
     */
    public static final int OTHER_VERSION = 2;

    /** After this time without a line, the agent assumes that the connection is lost. */
    public static final Duration SILENCE = Duration.ofMinutes(1);

    /** Login scripts and ssh write to the same stream. */
    private static final String PREFIX = "matriarch-host-agent ";

    private static final Map<String, Class<?>> REQUESTS =
            Stream.of(HostRequest.class.getPermittedSubclasses())
                    .flatMap(group -> Stream.of(group.getPermittedSubclasses()))
                    .collect(Collectors.toMap(Class::getSimpleName, type -> type));

    private HostProtocol() {}

    /**
     * @param configDir where the host has the cluster's files
     */
    public record Call(long number, String cluster, String configDir, HostRequest request) {
        public String line() {
            return Json.compact(
                            Map.of(
                                    "number", number,
                                    "cluster", cluster,
                                    "config_dir", configDir,
                                    "request", request.getClass().getSimpleName(),
                                    "arguments", DocumentCodec.write((Record) request)))
                    + "\n";
        }

        public static Call parse(String line) {
            Map<String, Object> json = Json.object(line);
            Record request =
                    DocumentCodec.read(
                                    REQUESTS.get((String) json.get("request"))
                                            .asSubclass(Record.class),
                                    Json.keyed((Map<?, ?>) json.get("arguments")))
                            .orElseThrow();
            return new Call(
                    ((Number) json.get("number")).longValue(),
                    (String) json.get("cluster"),
                    (String) json.get("config_dir"),
                    (HostRequest) request);
        }
    }

    /**
     * @param facts by their {@link Fact#key}
     */
    public record Response(long number, Map<String, String> facts, Optional<String> error) {
        public String line() {
            return "\n" + PREFIX + Json.compact(DocumentCodec.write(this)) + "\n";
        }

        /** Empty for a line of another program. */
        public static Optional<Response> parse(String line) {
            return line.startsWith(PREFIX)
                    ? DocumentCodec.read(
                            Response.class, Json.object(line.substring(PREFIX.length())))
                    : Optional.empty();
        }
    }

    /** The checksum of a file with this text, as {@code sha256sum} prints it. */
    public static String checksum(String text) {
        return checksum(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String checksum(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no SHA-256", e);
        }
    }
}
