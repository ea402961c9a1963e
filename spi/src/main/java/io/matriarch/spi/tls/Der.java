package io.matriarch.spi.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.spec.InvalidKeySpecException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** One element of ASN.1 in DER encoding. The JDK has no public parser for it. */
record Der(int tag, byte[] content) {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int OBJECT_ID = 0x06;
    static final int SEQUENCE = 0x30;

    /** Parses the first element and ignores what follows it. */
    static Der parse(byte[] bytes) throws InvalidKeySpecException {
        return next(ByteBuffer.wrap(bytes));
    }

    private static Der next(ByteBuffer input) throws InvalidKeySpecException {
        int tag = take(input, 1)[0] & 0xff;
        int length = take(input, 1)[0] & 0xff;
        if (length >= 0x80) {
            length = new BigInteger(1, take(input, length & 0x7f)).intValue();
        }
        return new Der(tag, take(input, length));
    }

    private static byte[] take(ByteBuffer input, int count) throws InvalidKeySpecException {
        if (count < 0 || count > input.remaining()) {
            throw malformed();
        }
        byte[] bytes = new byte[count];
        input.get(bytes);
        return bytes;
    }

    static Der sequence(Der... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Der part : parts) {
            all.writeBytes(part.encoded());
        }
        return new Der(SEQUENCE, all.toByteArray());
    }

    static Der objectId(String hex) {
        return new Der(OBJECT_ID, HexFormat.of().parseHex(hex));
    }

    List<Der> children() throws InvalidKeySpecException {
        List<Der> children = new ArrayList<>();
        ByteBuffer input = ByteBuffer.wrap(content);
        while (input.hasRemaining()) {
            children.add(next(input));
        }
        return children;
    }

    Der child(int index) throws InvalidKeySpecException {
        List<Der> children = children();
        if (index >= children.size()) {
            throw malformed();
        }
        return children.get(index);
    }

    String hex() {
        return HexFormat.of().formatHex(content);
    }

    byte[] encoded() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < 0x80) {
            out.write(content.length);
        } else {
            int digits = (Integer.SIZE - Integer.numberOfLeadingZeros(content.length) + 7) / 8;
            out.write(0x80 | digits);
            for (int i = digits - 1; i >= 0; i--) {
                out.write(content.length >> (8 * i));
            }
        }
        out.writeBytes(content);
        return out.toByteArray();
    }

    private static InvalidKeySpecException malformed() {
        return new InvalidKeySpecException("malformed DER encoding");
    }
}
