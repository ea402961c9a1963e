package io.matriarch.engine.client;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns an HTML or empty response body into one line of plain text. */
final class ErrorBody {
    private static final Pattern HTML =
            Pattern.compile("(?i)\\s*<(!doctype|!--|\\?xml|html|head|title|body|h\\d|p|div)");

    /** The error pages of Matriarch and Patroni have this paragraph; those of proxies do not. */
    private static final Pattern MESSAGE = Pattern.compile("<p>Message: ([^<\\r\\n]+?)\\.?</p>");

    private static final Map<Integer, String> REASON_PHRASES =
            Map.ofEntries(
                    Map.entry(200, "OK"),
                    Map.entry(202, "Accepted"),
                    Map.entry(301, "Moved Permanently"),
                    Map.entry(302, "Found"),
                    Map.entry(400, "Bad Request"),
                    Map.entry(401, "Unauthorized"),
                    Map.entry(403, "Forbidden"),
                    Map.entry(404, "Not Found"),
                    Map.entry(405, "Method Not Allowed"),
                    Map.entry(408, "Request Timeout"),
                    Map.entry(409, "Conflict"),
                    Map.entry(411, "Length Required"),
                    Map.entry(412, "Precondition Failed"),
                    Map.entry(413, "Content Too Large"),
                    Map.entry(422, "Unprocessable Content"),
                    Map.entry(429, "Too Many Requests"),
                    Map.entry(500, "Internal Server Error"),
                    Map.entry(501, "Not Implemented"),
                    Map.entry(502, "Bad Gateway"),
                    Map.entry(503, "Service Unavailable"),
                    Map.entry(504, "Gateway Timeout"));

    private ErrorBody() {}

    /** Returns any other body unchanged. */
    static String of(int status, String body) {
        if (!body.isBlank() && !HTML.matcher(body).lookingAt()) {
            return body;
        }
        Matcher message = MESSAGE.matcher(body);
        if (message.find()) {
            return message.group(1).replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&");
        }
        return REASON_PHRASES.getOrDefault(status, "HTTP status " + status);
    }
}
