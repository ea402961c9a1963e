package io.matriarch.daemon.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.load.ConfigLoader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exit codes and streams: nothing is said of a good file, and all of a bad one. */
class ValidationTest {
    private static final Validation PLAIN = new Validation(false, false, false, false);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir private Path directory;

    private int tell(Validation validation, String more) throws IOException {
        String text =
                """
                scope: demo
                name: a
                restapi: {listen: '127.0.0.1:8008'}
                etcd3: {hosts: 'h:2379', password: geheim, username: u}
                postgresql: {listen: '127.0.0.1:5432', data_dir: /data}
                """;
        Path file = Files.writeString(directory.resolve("a.yml"), text + more + "\n");
        ConfigCheck check = ConfigLoader.check(Optional.of(file), Map.of(), PlugIns.NONE);
        out.reset();
        err.reset();
        return validation.tell(check, List.of(), new PrintStream(out), new PrintStream(err));
    }

    private static String text(ByteArrayOutputStream stream) {
        return stream.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aGoodFileIsPassedInSilence() throws IOException {
        assertThat(tell(PLAIN, "")).isZero();
        assertThat(text(out) + text(err)).isEmpty();
    }

    @Test
    void anUnknownKeyIsAWarningOrIfAskedForAnError() throws IOException {
        assertThat(tell(PLAIN, "tags: {nofailver: true}")).isZero();
        assertThat(text(err))
                .startsWith("warning: tags.nofailver: unknown key, did you mean nofailover? (");
        assertThat(tell(new Validation(true, true, false, false), "tags: {nofailver: true}"))
                .isEqualTo(1);
        assertThat(text(err)).startsWith("tags.nofailver: unknown key");
        assertThat(text(out)).isEmpty();
    }

    @Test
    void theMergedDocumentIsPrintedSorted() throws IOException {
        assertThat(tell(new Validation(false, true, false, false), "namespace: /x")).isZero();
        assertThat(text(out))
                .startsWith(
                        "etcd3:\n  hosts: h:2379\n  password: '******'\n  username: u\nname: a\n");
    }

    @Test
    void toolsGetJson() throws IOException {
        assertThat(tell(new Validation(false, false, false, true), "log: {level: loud}"))
                .isEqualTo(1);
        assertThat(text(err)).isEmpty();
        assertThat(Json.value(text(out)))
                .asInstanceOf(InstanceOfAssertFactories.LIST)
                .singleElement()
                .isInstanceOfSatisfying(
                        Map.class,
                        line -> {
                            assertThat(line.get("level")).isEqualTo("error");
                            assertThat(line.get("path")).isEqualTo("log.level");
                            assertThat(line.get("place").toString()).endsWith("a.yml:6:7");
                        });
    }
}
