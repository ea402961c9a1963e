package io.matriarch.engine.config.value;

import io.matriarch.engine.codec.InputLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A YAML file as people save it: in UTF-8, or in UTF-16 as some editors of Windows do. */
public final class EncodedText {
    private static final char MARK = '\uFEFF';

    private EncodedText() {}

    /**
     * Without the mark of its byte order.
     *
     * @throws CharacterCodingException if it is neither
     */
    public static String read(Path file) throws IOException {
        return decode(Files.readAllBytes(file));
    }

    /**
     * Like {@link #read}, for a configuration. Reads no more than {@link InputLimits} allows.
     *
     * @throws IOException also if the file is too large
     */
    public static String readLimited(Path file) throws IOException {
        try (InputStream stream = Files.newInputStream(file)) {
            byte[] bytes = stream.readNBytes(InputLimits.MAX_BYTES + 1);
            InputLimits.checkSize(bytes.length);
            return decode(bytes);
        } catch (InputLimits.Exceeded e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String decode(byte[] bytes) throws CharacterCodingException {
        String text = encoding(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
    }

    /** By the mark, or by the zero beside the first letter, which is ASCII in YAML. */
    private static Charset encoding(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = bytes[0] & 0xff;
        int second = bytes[1] & 0xff;
        if (first == 0xff && second == 0xfe || first != 0 && second == 0) {
            return StandardCharsets.UTF_16LE;
        }
        return first == 0xfe && second == 0xff || first == 0 && second != 0
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }
}
