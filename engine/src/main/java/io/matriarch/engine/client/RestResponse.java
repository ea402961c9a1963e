package io.matriarch.engine.client;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.codec.Json;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A response of any status.
 *
 * @param headers the first value of each header, by its name in lower case
 */
public record RestResponse(int status, String body, Map<String, String> headers) {
    /** A body of this content type has one character for each byte. */
    public static final String BINARY = "application/octet-stream";

    public RestResponse(int status, String body) {
        this(status, body, Map.of());
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    /** The charset between the body and its bytes. */
    public static Charset charset(Optional<String> contentType) {
        return contentType.equals(Optional.of(BINARY))
                ? StandardCharsets.ISO_8859_1
                : StandardCharsets.UTF_8;
    }

    public byte[] bytes() {
        return body.getBytes(charset(header("Content-Type")));
    }

    /** The body for printing. An HTML or empty body becomes one line of plain text. */
    public String text() {
        return ErrorBody.of(status, body);
    }

    /** The document in the body, whatever the status is. Empty if the body is anything else. */
    public <T extends Record> Optional<T> as(Class<T> type) {
        try {
            return read(type);
        } catch (IllegalArgumentException e) {
            // An error page or plain text, which the caller reports.
            return Optional.empty();
        }
    }

    /** The documents in a body that is a JSON array. Empty if the body is anything else. */
    public <T extends Record> List<T> asList(Class<T> type) {
        try {
            return Json.objects(body).stream()
                    .flatMap(it -> DocumentCodec.read(type, it).stream())
                    .toList();
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    /**
     * Empty if the body is another document.
     *
     * @throws IllegalArgumentException if it is not a JSON object
     */
    public <T extends Record> Optional<T> read(Class<T> type) {
        return DocumentCodec.read(type, json());
    }

    /**
     * @throws IllegalArgumentException if the body is not this document
     */
    public <T extends Record> T require(Class<T> type) {
        return read(type)
                .orElseThrow(
                        () -> new IllegalArgumentException("the response lacks a required field"));
    }

    /**
     * The body without a type: for the dynamic configuration, and for printing it unchanged.
     *
     * @throws IllegalArgumentException if it is not a JSON object
     */
    public Map<String, Object> json() {
        return Json.object(body);
    }

    public boolean isSuccess() {
        return status >= 200 && status < 300;
    }
}
