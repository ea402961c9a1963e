package io.matriarch.dcs.library;

import io.matriarch.dcs.library.Document.Item;
import io.matriarch.dcs.library.Document.Session;
import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The stored form of a document: lines of fields that are separated by tabs.
 *
 * <pre>
 * matriarch  1  REVISION  EPOCH  WATCHED-CHANGE  WRITE-ID,WRITE-ID,...
 * session    ID  HEARTBEAT  TTL
 * entry      KEY  VERSION  SESSION  TEXT
 * end
 * </pre>
 *
 * In a key or a text, a backslash and four hexadecimal digits replace each backslash and each
 * character that is not printable ASCII. The last line shows that the store has not truncated the
 * value.
 */
final class DocumentFormat {
    private static final String HEADER = "matriarch\t1\t";
    private static final String END = "\nend";
    private static final HexFormat HEX = HexFormat.of();

    private DocumentFormat() {}

    static String encode(Document document) {
        StringBuilder out = new StringBuilder(HEADER);
        out.append(document.revision).append('\t').append(document.epoch).append('\t');
        out.append(document.watchedChange).append('\t').append(String.join(",", document.writes));
        document.sessions.forEach(
                (id, session) -> {
                    out.append("\nsession\t").append(id).append('\t');
                    out.append(session.heartbeat()).append('\t').append(session.ttl());
                });
        document.items.forEach(
                (key, item) -> {
                    out.append("\nentry\t").append(escape(key)).append('\t');
                    out.append(item.version()).append('\t').append(item.session().orElse(""));
                    out.append('\t').append(escape(item.text()));
                });
        return out.append(END).toString();
    }

    /** An unreadable value is an error. Treating it as empty would give away a valid lease. */
    static Document decode(String key, String value) {
        if (!value.startsWith(HEADER)) {
            throw unreadable(key, "it was not written by this version of the plug-in", null);
        }
        if (!value.endsWith(END)) {
            throw unreadable(key, "it is truncated", null);
        }
        String[] lines = value.substring(0, value.length() - END.length()).split("\n");
        Document document = new Document();
        int line = 0;
        try {
            String[] header = fields(lines[0], 6);
            document.revision = Long.parseLong(header[2]);
            document.epoch = Long.parseLong(header[3]);
            document.watchedChange = header[4];
            document.writes.addAll(List.of(header[5].split(",")));
            for (line = 1; line < lines.length; line++) {
                decodeLine(lines[line], document);
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeParseException e) {
            throw unreadable(key, "line " + (line + 1) + " is damaged", e);
        }
        return document;
    }

    private static void decodeLine(String line, Document document) {
        if (line.startsWith("session\t")) {
            String[] fields = fields(line, 4);
            document.sessions.put(fields[1], new Session(fields[2], Duration.parse(fields[3])));
        } else if (line.startsWith("entry\t")) {
            String[] fields = fields(line, 5);
            Optional<String> session = Optional.of(fields[3]).filter(id -> !id.isEmpty());
            if (session.isPresent() && !document.sessions.containsKey(session.get())) {
                throw new IllegalArgumentException("the entry's session is missing");
            }
            document.items.put(
                    unescape(fields[1]), new Item(unescape(fields[4]), fields[2], session));
        } else {
            throw new IllegalArgumentException("unknown kind of line");
        }
    }

    private static String[] fields(String line, int count) {
        String[] fields = line.split("\t", -1);
        if (fields.length != count) {
            throw new IllegalArgumentException("wrong number of fields");
        }
        return fields;
    }

    /** The number of bytes that a text takes in the stored value. */
    static int size(String text) {
        return escape(text).length();
    }

    private static String escape(String text) {
        StringBuilder out = new StringBuilder(text.length());
        for (char c : text.toCharArray()) {
            if (c < ' ' || c > '~' || c == '\\') {
                out.append('\\').append(HEX.toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        return out.toString();
    }

    private static String unescape(String field) {
        StringBuilder out = new StringBuilder(field.length());
        int from = 0;
        for (int at = field.indexOf('\\'); at >= 0; at = field.indexOf('\\', from)) {
            out.append(field, from, at);
            from = at + 5;
            out.append((char) HexFormat.fromHexDigits(field, at + 1, from));
        }
        return out.append(field, from, field.length()).toString();
    }

    private static DcsException unreadable(String key, String reason, Exception cause) {
        return new DcsException.Misconfigured(
                "cannot use the value of \"%s\" in the DCS: %s; use another namespace, or stop all members and delete the value"
                        .formatted(key, reason),
                cause);
    }
}
