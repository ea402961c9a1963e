package io.matriarch.postgres.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LosslessTextTest {
    @Test
    void anyBytesComeBack() {
        // These form valid, overlong and cut sequences, and encoded surrogates.
        byte[] alphabet = HexFormat.of().parseHex("000a4180859092a0b2bfc0c2e0e9edf0f4ff");
        Random random = new Random(1);
        for (int round = 0; round < 100_000; round++) {
            byte[] bytes = new byte[random.nextInt(9)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = alphabet[random.nextInt(alphabet.length)];
            }
            assertThat(LosslessText.encode(LosslessText.decode(bytes))).isEqualTo(bytes);
        }
    }

    @Test
    void utf8IsOrdinaryText() {
        String text = "société, схема, 💩";
        assertThat(LosslessText.decode(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(text);
        assertThat(LosslessText.encode(text)).isEqualTo(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void anErrorNamesTheFile(@TempDir Path directory) {
        assertThatIOException()
                .isThrownBy(() -> LosslessText.read(directory))
                .withMessageStartingWith(directory + ": ");
    }
}
