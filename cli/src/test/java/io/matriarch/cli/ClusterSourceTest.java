package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.tls.CertificateCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the operator writes into {@code --settings} or {@code cluster.yml} takes effect. */
class ClusterSourceTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            bootstrap: {dcs: }                               | bootstrap.dcs.synchronous_mode | true
            bootstrap: {dcs: {synchronous_mode: }}           | bootstrap.dcs.synchronous_mode | true
            bootstrap: {dcs: {short_ttl: null}}              | bootstrap.dcs.short_ttl | null
            bootstrap: {dcs: {ttl: 60}}                      | bootstrap.dcs.short_ttl | null
            synchronous_mode_strict: true                    | bootstrap.dcs.synchronous_mode_strict | true
            postgresql: {parameters: {max_connections: 500}} | bootstrap.dcs.postgresql.parameters.max_connections | 500
            postgresql: {listen: '*:5432'}                   | postgresql.listen | *:5432
            bootstrap: {initdb: [auth: md5, locale: C]}      | bootstrap.initdb | [{auth=md5}, {locale=C}, {encoding=UTF8}, data-checksums]
            bootstrap: {initdb: [auth: md5]}                 | bootstrap.initdb | [{auth=md5}, {encoding=UTF8}, {locale=C.UTF-8}, data-checksums]
            bootstrap: {initdb: [auth: md5, encoding: LATIN1]} | bootstrap.initdb | [{auth=md5}, {encoding=LATIN1}, {locale=C}, data-checksums]
            restapi: {authentication: {password: 012345}}    | restapi.authentication.password | 012345
            restapi: {authentication: {password: no}}        | restapi.authentication.password | no
            """)
    void aSettingTakesEffect(String settings, String path, String value) throws IOException {
        CtlRun.Result result = create(settings);
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(setting("b", path)).isEqualTo(value);
    }

    @Test
    void oneMembersAddressIsNotGivenToAll() throws IOException {
        assertThat(create("restapi: {connect_address: 'h1:8008'}").err())
                .contains("cannot be the same for all members", "more.yml:1");
        assertThat(file("")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            config_dir:     | 'client_host: [db]~$0' | Did you mean 'client_hosts'?
            host: h2        | '$0~  witnes: true'  | Did you mean 'witness'?
            host: h2        | hots: h2             | "host" of member b is missing
            host: h2        | '$0~  rest_port: web' | must be a number
            basebackup:     | basebakup:           | did you mean basebackup?
            password: .*    | password: #s3cret    | in quotes
            password: .*    | password: *s3cret    | in quotes
            password: .*    | password: !s3cret    | in quotes
            password: .*    | password: [s3cret]   | password
            - name: b       | '  name: b'          | which would drop the member a; begin each entry
            """)
    void aMistakeIsNamed(String from, String to, String message) throws IOException {
        create("{}");
        edit(text -> text.replaceFirst(from, to.replace('~', '\n')));
        CtlRun.Result result = run("files");
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err()).contains(message, "cluster.yml").doesNotContain("s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg_hba", "initdb"})
    void aSecondListMayLoseNoGeneratedItem(String key) throws IOException {
        create("{}");
        edit(
                text ->
                        text.replaceFirst(
                                "(?m)^( +)" + key + ":\n(\\1[- ].*\n)+", "$0$1" + key + ": [x]\n"));
        assertThat(run("files").err()).containsPattern("would drop settings\\S*" + key + ";");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            'members: [{name: d, host: h4}]' | 1 | the member a, the member b, the member c
            '  postgresql: {listen: "*"}'    | 1 | settings.postgresql.parameters.ssl_ca_file
            'config_dir: /etc/other'         | 0 | config_dir is set more than once
            '  log: {level: INFO};  log: {}' | 0 | settings.log is set more than once
            """)
    void aDuplicateKeyMayLoseNoMemberAndNoGeneratedSetting(String lines, int code, String message)
            throws IOException {
        create("{}");
        long end = read("cluster.yml").lines().count();
        edit(text -> text + lines.replace(';', '\n'));
        CtlRun.Result result = run("files");
        assertThat(result.code()).as(result.err()).isEqualTo(code);
        assertThat(result.err())
                .contains(message, code == 0 ? "Warning" : "again in line " + (end + 1));
    }

    @Test
    void warnsAboutACutPasswordAndTwoSpellingsOfASite() throws IOException {
        create("{}");
        edit(
                text ->
                        text.replaceFirst("password: .*", "password: s3cret #123")
                                .replaceFirst(
                                        "(password: [0-9a-f]{48})", "password: 'quoted' # rotated")
                                .replace("- name: a\n", "- name: a\n  site: East\n")
                                .replaceAll("(- name: [bc]\n)", "$1  site: east\n"));
        CtlRun.Result result = run("files");
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.err())
                .containsOnlyOnce("begins a comment")
                .containsOnlyOnce("\"East\" and \"east\" count as two sites")
                .doesNotContain("s3cret");
    }

    @Test
    void aDynamicSettingMayStandAmongTheSharedOnes() throws IOException {
        create("{}");
        edit(
                text ->
                        text.replace(
                                        "      ssl_ca_file:",
                                        "      max_connections: 500\n      ssl_ca_file:")
                                + "  ttl: 60\n");
        assertThat(run("files").err())
                .contains("do not change the dynamic configuration")
                .doesNotContain("ignored");

        edit(text -> text.replace("max_connections: 500", "max_connections: many"));
        assertThat(run("files").err())
                .containsPattern("max_connections.*cluster.yml:\\d+")
                .doesNotContain("MATRIARCH_CONFIGURATION");

        edit(
                text ->
                        text.replace("max_connections: many", "max_connections: 500")
                                + "  short_ttl: 20\n");
        assertThat(run("files").err())
                .contains("short_ttl is a dynamic setting", "set it only once")
                .doesNotContain("edit-config");
    }

    @Test
    void readsUtf16() throws IOException {
        create("{}");
        Files.writeString(
                file("cluster.yml"),
                read("cluster.yml").replace("\n", "\r\n"),
                StandardCharsets.UTF_16);
        assertThat(run("certificates").code()).isZero();
        assertThat(run("files").out()).contains("All files match");
    }

    @Test
    void theFilesFollowTheSource() throws IOException {
        create("{}");
        String kept = read("a/member.pem");
        String replaced = read("b/member.pem");
        edit(
                text ->
                        text.replace("host: h2", "host: h9")
                                .replace(
                                        "name: c\n",
                                        "name: d\n  settings: {tags: {nosync: true}}\n"));
        assertThat(run("files").code()).isZero();
        assertThat(read("a/member.pem")).isEqualTo(kept);
        assertThat(read("b/member.pem")).isNotEqualTo(replaced);
        assertThat(read("prometheus.yml")).contains("h9:8008", "https");
        assertThat(setting("d", "tags.nosync")).isEqualTo("true");
        assertThat(file("c")).doesNotExist();

        Files.writeString(
                file("a/matriarch.yml"),
                read("a/matriarch.yml").replace("checkpoint: fast", "checkpoint: spread"));
        assertThat(run("files").err()).contains("spread -> fast", "--overwrite");
        assertThat(run("certificates").err()).contains("does not match cluster.yml");
        assertThat(run("files --overwrite").out()).contains("a/matriarch.yml");
    }

    @Test
    void eachStepOfACaReplacementCanBeRepeated() throws Exception {
        create("{}");
        String old = read("ca.crt");
        for (String step : List.of("--add-ca", "--switch-ca", "--drop-old-ca")) {
            assertThat(read("a/ca.crt")).contains(old);
            assertThat(run("files " + step).out()).contains("Wrote");
            assertThat(run("files " + step).out()).contains("All files match");
        }
        assertThat(read("a/ca.crt")).isEqualTo(read("ca.crt")).doesNotContain(old);
        CertificateCheck.ofChain(file("a/member.pem"))
                .verify(CertificateCheck.ofChain(file("ca.crt")).getPublicKey());
    }

    private CtlRun.Result create(String settings) throws IOException {
        Path file = Files.writeString(directory.resolve("more.yml"), settings);
        return run("cluster demo a=h1 b=h2 c=h3 --bin-dir /bin --settings " + file + " -o");
    }

    private CtlRun.Result run(String arguments) throws IOException {
        return new CtlRun().run("", ("generate " + arguments + " " + file("")).split(" "));
    }

    private void edit(UnaryOperator<String> change) throws IOException {
        Files.writeString(file("cluster.yml"), change.apply(read("cluster.yml")));
    }

    private String setting(String member, String path) {
        return String.valueOf(
                ConfigLoader.check(
                                Optional.of(file(member + "/matriarch.yml")),
                                Map.of(),
                                PlugIns.NONE)
                        .value(path)
                        .orElse(null));
    }

    private Path file(String name) {
        return directory.resolve("demo").resolve(name);
    }

    private String read(String name) throws IOException {
        return Files.readString(file(name));
    }
}
