package io.matriarch.engine.client;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A response of any status.
 *
 * @param headers the first value of each header, by its name in lower case
 */
public record RestResponse(int status, String body, Map<String, String> headers) {
    public RestResponse(int status, String body) {
        this(status, body, Map.of());
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    /** The body for printing. An HTML or empty body becomes one line of plain text. */
    public String text() {
        return ErrorBody.of(status, body);
    }

    public boolean isSuccess() {
        return status >= 200 && status < 300;
    }
}
