package io.matriarch.postgres.os;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Converts between bytes and text without losing a byte. PostgreSQL's files have no encoding, so
 * one file can mix UTF-8 with LATIN1 or Windows-1251.
 *
 * <p>Valid UTF-8 is decoded as usual. Any other byte becomes a lone surrogate from U+DC80 to
 * U+DCFF, which valid UTF-8 never yields. Such text must be written with {@link #encode}. A log
 * shows a question mark for each of these bytes.
 *
 * <p>A pattern for such text needs the flag {@code (?d)}. Otherwise Java takes U+0085 and U+2028
 * for line breaks, and PostgreSQL does not.
 */
public final class LosslessText {
    private static final int ESCAPE = 0xDC00;

    private LosslessText() {}

    /** The contents of a file. An error names the file. */
    public static String read(Path file) throws IOException {
        try {
            return decode(Files.readAllBytes(file));
        } catch (IOException e) {
            throw naming(file, e);
        }
    }

    /** Java names the file if it cannot be opened, but not if a read or a write fails. */
    public static IOException naming(Path file, IOException failure) {
        if (failure instanceof FileSystemException || failure.getMessage() == null) {
            return failure;
        }
        IOException named = new FileSystemException(file.toString(), null, failure.getMessage());
        named.initCause(failure);
        return named;
    }

    /** Never fails, and {@link #encode} returns the same bytes. */
    public static String decode(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (ESCAPE | Byte.toUnsignedInt(in.get())));
        }
        return out.flip().toString();
    }

    /** UTF-8, and the original bytes of text that {@link #read} has returned. */
    public static byte[] encode(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        int start = 0;
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            if (isEscape(text.codePointAt(i))) {
                bytes.writeBytes(text.substring(start, i).getBytes(StandardCharsets.UTF_8));
                bytes.write(text.charAt(i));
                start = i + 1;
            }
        }
        bytes.writeBytes(text.substring(start).getBytes(StandardCharsets.UTF_8));
        return bytes.toByteArray();
    }

    /** The path with exactly the bytes of this name. Java accepts any bytes only in a URI. */
    public static Path path(String name) {
        if (name.codePoints().noneMatch(LosslessText::isEscape)) {
            return Path.of(name);
        }
        Path path = Path.of(name.startsWith("/") ? "/" : "");
        for (String part : name.split("/")) {
            if (!part.isEmpty()) {
                String escaped = HexFormat.of().withPrefix("%").formatHex(encode(part));
                path = path.resolve(Path.of(URI.create("file:///" + escaped)).getFileName());
            }
        }
        return path;
    }

    private static boolean isEscape(int codePoint) {
        return codePoint >= ESCAPE + 0x80 && codePoint <= ESCAPE + 0xFF;
    }
}
