package io.matriarch.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** A listing that repeats, on a terminal and in a pipe. */
class ConsoleTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private Console console(boolean terminal) {
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        return new Console(new ByteArrayInputStream(new byte[0]), stream, stream, terminal);
    }

    private String printed() {
        String text = out.toString(StandardCharsets.UTF_8);
        out.reset();
        return text;
    }

    @Test
    void aPictureTakesThePlaceOfTheLastOne() {
        Console console = console(true);
        console.inPlace(() -> console.line("one"));
        assertThat(printed()).isEqualTo("\u001b[2J\u001b[Hone\u001b[K\n\u001b[J");
        console.inPlace(
                () -> {
                    console.line("two");
                    console.errorLine("three");
                    assertThat(out.size()).as("half a picture is not shown").isZero();
                });
        assertThat(printed()).isEqualTo("\u001b[Htwo\u001b[K\nthree\u001b[K\n\u001b[J");
        console.line("after it");
        assertThat(printed()).isEqualTo("after it\n");
    }

    @Test
    void aPipeGetsPlainLines() {
        Console console = console(false);
        console.inPlace(() -> console.line("one"));
        assertThat(printed()).isEqualTo("one\n");
    }
}
