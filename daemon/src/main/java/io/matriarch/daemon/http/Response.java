package io.matriarch.daemon.http;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.port.MemberControl.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What is sent back.
 *
 * @param contentType absent for an answer that is nothing but its status
 * @param headers besides the content type
 * @param extraHeaders whether the configured headers are added
 */
record Response(
        int status,
        Optional<String> contentType,
        String body,
        Map<String, String> headers,
        boolean extraHeaders) {
    private static final int LONGEST = 300;

    Response {
        headers = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(headers));
    }

    /** Nothing but a status. */
    static Response bare(int status) {
        return new Response(status, Optional.empty(), "", Map.of(), false);
    }

    /** A document, in the peer's style: a space after each comma and colon. */
    static Response json(int status, Object document) {
        return written(status, DocumentCodec.text(document));
    }

    /** The same of a document that is text already. */
    static Response written(int status, String json) {
        return new Response(status, Optional.of("application/json"), json, Map.of(), true);
    }

    /** Bare text; clients of the peer expect it under this type. */
    static Response text(int status, String body) {
        return new Response(status, Optional.of("text/html"), body, Map.of(), true);
    }

    static Response binary(byte[] bytes) {
        Optional<String> type = Optional.of(RestResponse.BINARY);
        return new Response(
                200, type, new String(bytes, RestResponse.charset(type)), Map.of(), false);
    }

    static Response of(Reply reply) {
        return text(reply.status(), reply.body());
    }

    /** The page that the peer answers a malformed request with. */
    static Response page(int status) {
        return ErrorPage.of(status);
    }

    boolean isJson() {
        return contentType.equals(Optional.of("application/json"));
    }

    Response withBody(String text) {
        return new Response(status, contentType, text, headers, extraHeaders);
    }

    Response with(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new Response(status, contentType, body, more, extraHeaders);
    }

    /** The same with a header {@code Warning} that holds these sentences, if there are any. */
    Response warning(List<String> sentences) {
        return sentences.isEmpty()
                ? this
                : with(
                        "Warning",
                        sentences.stream()
                                .map(Response::warning)
                                .collect(Collectors.joining(", ")));
    }

    /** A header holds one line of ASCII, and clients take it only up to some size. */
    private static String warning(String sentence) {
        String line = sentence.substring(0, Math.min(sentence.length(), LONGEST));
        String quoted = line.replaceAll("[^ -~]", "?").replaceAll("([\"\\\\])", "\\\\$1");
        return "199 matriarch \"" + quoted + "\"";
    }
}
