package io.matriarch.engine.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DcsProvidersTest {
    /** A class path without any plug-in. */
    private static final ClassLoader BARE = new PluginParent();

    @TempDir private Path directory;
    private Path plugIns;

    @BeforeEach
    void makeTheFolder() throws IOException {
        plugIns = Files.createDirectory(directory.resolve("plugins"));
    }

    private void plugIn(Path jar, String name, String aliases) throws IOException {
        SamplePlugIn.pack(Files.createTempDirectory(directory, "source"), jar, name, aliases);
    }

    private static DcsConfig config(String section) {
        return new DcsConfig(
                new Scope("/service", "demo"),
                Optional.empty(),
                new Section(section, Map.of()),
                DcsSettings.defaults(),
                Ticker.system());
    }

    private DcsProviders found() {
        return DcsProviders.find(BARE, List.of(plugIns));
    }

    @Test
    void aPlugInSeesNothingButTheJdkTheSpiAndTheLoggingApi() throws IOException {
        plugIn(plugIns.resolve("sample/sample.jar"), "sample", "");
        try (DcsProviders providers = found();
                Dcs dcs = providers.open(config("sample"), hint -> {})) {
            assertThat(dcs.traits().note())
                    .isEqualTo(
                            "jackson hidden, engine hidden, slf4j seen, sql seen,"
                                    + " open in plug-in sample, call in plug-in sample,"
                                    + " thread in plug-in sample");
            Section section = new Section("sample", Map.of());
            assertThat(dcs.reload(section, section)).containsExactly("reload in plug-in sample");
        }
    }

    @Test
    void theCallersContextLoaderIsRestoredAlsoAfterAFailure() throws IOException {
        plugIn(plugIns.resolve("sample.jar"), "sample", "");
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (DcsProviders providers = found();
                Dcs dcs = providers.open(config("sample"), hint -> {})) {
            assertThatThrownBy(() -> dcs.reconfigure(DcsSettings.defaults()))
                    .isInstanceOf(DcsException.NotApplied.class);
            assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(before);
        }
    }

    @Test
    void theListenerRunsInTheEnginesContext() throws IOException {
        plugIn(plugIns.resolve("sample.jar"), "sample", "");
        Set<Object> seen = new HashSet<>();
        try (DcsProviders providers = found();
                Dcs dcs =
                        providers.open(
                                config("sample"),
                                hint -> {
                                    seen.addAll(hint);
                                    seen.add(Thread.currentThread().getContextClassLoader());
                                })) {
            assertThat(dcs).isNotNull();
            assertThat(seen)
                    .containsExactlyInAnyOrder(
                            EntryKind.LEADER, DcsProviders.class.getClassLoader());
        }
    }

    @Test
    void twoPlugInsWithTheSameClassesLiveSideBySide() throws IOException {
        plugIn(plugIns.resolve("a/lib/x.jar"), "one", "");
        plugIn(plugIns.resolve("b.jar"), "two", "\"zwei\"");
        try (DcsProviders providers = found();
                Dcs dcs = providers.open(config("zwei"), hint -> {})) {
            assertThat(providers.plugIns().names()).containsExactly("one", "two", "zwei");
            assertThat(dcs.traits().note()).contains("call in plug-in b.jar");
        }
    }

    @Test
    void anUnknownNameIsAnErrorThatTellsWhatThereIs() throws IOException {
        plugIn(plugIns.resolve("a.jar"), "etcd3", "\"etcd\"");
        try (DcsProviders providers = found()) {
            assertThatThrownBy(() -> providers.open(config("etdc"), hint -> {}))
                    .isInstanceOf(ConfigException.class)
                    .hasMessage(
                            "no DCS plug-in named 'etdc'; found: etcd, etcd3; did you mean etcd?");
        }
        try (DcsProviders none = DcsProviders.find(BARE, List.of())) {
            assertThatThrownBy(() -> none.open(config("x"), hint -> {}))
                    .hasMessage("no DCS plug-in named 'x'; found: none");
        }
    }

    @Test
    void twoPlugInsWithOneNameAreAnError() throws IOException {
        plugIn(plugIns.resolve("a.jar"), "one", "");
        plugIn(plugIns.resolve("b.jar"), "two", "\"one\"");
        assertThatThrownBy(this::found)
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("two DCS plug-ins are named 'one'")
                .hasMessageContaining("a.jar")
                .hasMessageContaining("b.jar");
    }

    @Test
    void plugInsOnTheClassPathAreFoundToo() throws IOException {
        Path jar = directory.resolve("classpath.jar");
        plugIn(jar, "sample", "");
        URL[] urls = {jar.toUri().toURL()};
        try (URLClassLoader classPath =
                        new URLClassLoader("app", urls, getClass().getClassLoader());
                DcsProviders providers = DcsProviders.find(classPath, List.of(plugIns));
                Dcs dcs = providers.open(config("sample"), hint -> {})) {
            assertThat(dcs.traits().note()).contains("jackson seen").contains("call in app");
        }
    }

    @Test
    void aBrokenPlugInDoesNotStandInTheWayOfAnother() throws IOException {
        plugIn(plugIns.resolve("a.jar"), "one", "");
        Path broken = plugIns.resolve("b.jar");
        try (JarOutputStream packed = new JarOutputStream(Files.newOutputStream(broken))) {
            packed.putNextEntry(new JarEntry("META-INF/services/io.matriarch.spi.DcsProvider"));
            packed.write("no.such.Provider".getBytes(StandardCharsets.UTF_8));
        }
        Files.createDirectory(plugIns.resolve("empty"));
        try (DcsProviders providers = found()) {
            assertThat(providers.plugIns().names()).containsExactly("one");
            assertThat(providers.plugIns().unusable()).containsOnlyKeys("b");
            assertThatThrownBy(() -> providers.open(config("two"), hint -> {}))
                    .hasMessageStartingWith("no DCS plug-in named 'two'; found: one; ")
                    .hasMessageContaining("cannot be used: " + broken + " cannot be loaded");
            assertThatThrownBy(() -> providers.open(config("b"), hint -> {}))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageStartingWith("the DCS plug-in 'b' cannot be used: " + broken);
        }
    }

    /** What authors get wrong once each is told with the file and the line to write. */
    @Test
    void aServiceFileThatIsNotFoundIsToldWithItsNameAndLine() throws IOException {
        Path classes = Files.createTempDirectory(directory, "source");
        SamplePlugIn.pack(classes, directory.resolve("good.jar"), "store", "");
        String right = "META-INF/services/io.matriarch.spi.DcsProvider";
        String wrong = "META-INF/services/io.matriarch.DcsProvider";
        Path place = plugIns.resolve("store");
        Path jar = place.resolve("store.jar");
        SamplePlugIn.jar(classes, jar, Map.of(wrong, "sample.SampleProvider"));
        assertThat(refusal("store"))
                .isEqualTo(
                        "the DCS plug-in 'store' cannot be used: "
                                + place
                                + " has no file "
                                + right
                                + ", which is needed to find the plug-in; rename "
                                + wrong
                                + " to this name; it must contain the line sample.SampleProvider");
        SamplePlugIn.jar(classes, jar, Map.of());
        assertThat(refusal("store"))
                .endsWith(
                        "; add this file to the jar; it must contain the line"
                                + " sample.SampleProvider");
        SamplePlugIn.jar(classes, jar, Map.of(right, "# nothing"));
        assertThat(refusal("store"))
                .endsWith(
                        " has a file "
                                + right
                                + " that names no class; add the line sample.SampleProvider to it");
        SamplePlugIn.jar(classes, jar, Map.of(right, "sample.StoreProvider"));
        assertThat(refusal("store"))
                .contains("sample.StoreProvider not found")
                .endsWith("; write the line sample.SampleProvider into its file " + right);
    }

    private String refusal(String section) {
        try (DcsProviders providers = found()) {
            return catchThrowable(() -> providers.provider(section)).getMessage();
        }
    }

    @Test
    void aManifestWithoutTheSpiIsToldWithTheLine() throws IOException {
        plugIn(plugIns.resolve("acme/acme.jar"), "acme", "");
        try (DcsProviders providers = found()) {
            assertThat(providers.remark("acme"))
                    .hasValueSatisfying(
                            told ->
                                    assertThat(told)
                                            .contains("'Matriarch-SPI: 1'", "META-INF/MANIFEST.MF")
                                            .endsWith("in " + plugIns.resolve("acme")));
        }
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Matriarch-SPI", "1");
        Path mark = plugIns.resolve("acme/marked.jar");
        new JarOutputStream(Files.newOutputStream(mark), manifest).close();
        try (DcsProviders providers = found()) {
            assertThat(providers.remark("acme")).isEmpty();
        }
    }

    /** It would be found out by the first call that needs it, perhaps at a failover. */
    @Test
    void aLibraryThatWasNotPackedIsToldBeforeThePlugInRuns() throws IOException {
        Path classes = Files.createTempDirectory(directory, "source");
        Path jar = plugIns.resolve("store/store.jar");
        SamplePlugIn.pack(classes, jar, "store", "");
        try (DcsProviders providers = found()) {
            assertThatCode(() -> providers.mustBeComplete("store")).doesNotThrowAnyException();
        }
        Path library = Files.createDirectories(classes.resolve("lib")).resolve("Client.java");
        Files.writeString(library, "package lib; public class Client {}");
        SamplePlugIn.compile(classes, library);
        Path user = classes.resolve("sample/User.java");
        Files.writeString(user, "package sample; class User { Object o = new lib.Client[1]; }");
        SamplePlugIn.compile(classes, user);
        Files.delete(classes.resolve("lib/Client.class"));
        SamplePlugIn.jar(
                classes,
                jar,
                Map.of("META-INF/services/io.matriarch.spi.DcsProvider", "sample.SampleProvider"));
        try (DcsProviders providers = found()) {
            assertThatThrownBy(() -> providers.mustBeComplete("store"))
                    .isInstanceOf(ConfigException.class)
                    .hasMessage(
                            "the DCS plug-in 'store' cannot be used: its class sample.User needs"
                                    + " lib.Client, which is in none of the jars of "
                                    + jar.getParent()
                                    + "; add the missing jar");
        }
    }

    @Test
    void aPlugInForAnotherSpiIsRefusedInOneSentence() throws IOException {
        plugIn(plugIns.resolve("acme/acme.jar"), "acme", "");
        Path mark = plugIns.resolve("acme/marked.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Matriarch-SPI", "7");
        new JarOutputStream(Files.newOutputStream(mark), manifest).close();
        try (DcsProviders providers = found()) {
            assertThat(providers.plugIns().names()).isEmpty();
            assertThat(providers.plugIns().unusable()).containsOnlyKeys("acme");
            assertThatThrownBy(() -> providers.open(config("acme"), hint -> {}))
                    .isInstanceOf(ConfigException.class)
                    .hasMessage(
                            "the DCS plug-in 'acme' cannot be used: "
                                    + mark.getParent()
                                    + " was built for SPI 7, but this Matriarch provides SPI 1;"
                                    + " install a build of the plug-in for SPI 1");
        }
    }

    @Test
    void aDistributionHasItsOwnPlugInsAndThoseOfOthers() throws IOException {
        plugIn(directory.resolve("home/dcs/own/x.jar"), "own", "");
        plugIn(directory.resolve("home/plugins/theirs.jar"), "theirs", "");
        Path home = directory.resolve("home");
        try (DcsProviders providers = DcsProviders.find(Optional.of(home))) {
            assertThat(providers.plugIns().names()).contains("own", "theirs");
        }
    }

    @Test
    void aFolderThatDoesNotExistHoldsNone() {
        List<Path> missing = List.of(directory.resolve("missing"));
        try (DcsProviders providers = DcsProviders.find(BARE, missing)) {
            assertThat(providers.plugIns().names()).isEmpty();
        }
    }

    /** Each jar costs a daemon a table of its contents, for as long as it is open. */
    @Test
    void thePlugInsThatNobodyUsesAreGivenUp() throws IOException {
        plugIn(plugIns.resolve("used.jar"), "used", "");
        plugIn(plugIns.resolve("other.jar"), "other", "");
        try (DcsProviders providers = DcsProviders.find(BARE, List.of(plugIns))) {
            assertThat(openJars()).containsExactlyInAnyOrder("used.jar", "other.jar");
            providers.keepOnly("used");
            assertThat(openJars()).containsExactly("used.jar");
            assertThat(providers.provider("used").name()).isEqualTo("used");
            assertThat(providers.plugIns().names()).contains("other");
        }
    }

    private Set<String> openJars() throws IOException {
        Set<String> names = new HashSet<>();
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
            for (Path file : files.toList()) {
                if (Files.isSymbolicLink(file)) {
                    Path to = Files.readSymbolicLink(file);
                    if (to.startsWith(plugIns)) {
                        names.add(to.getFileName().toString());
                    }
                }
            }
        }
        return names;
    }
}
