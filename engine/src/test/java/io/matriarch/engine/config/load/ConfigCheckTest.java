package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.dynamic.ConfigText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file with many mistakes is read once, and not once a mistake. */
class ConfigCheckTest {
    @TempDir private Path directory;

    private ConfigCheck check(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("a.yml"), text);
        return ConfigLoader.check(Optional.of(file), Map.of(), PlugIns.NONE);
    }

    private List<String> told(ConfigCheck check) {
        return check.problems().stream()
                .map(problem -> problem.toString().replace(directory + "/", ""))
                .toList();
    }

    @Test
    void allProblemsAreToldInTheOrderOfTheirDeclarations() throws IOException {
        ConfigCheck check =
                check(
                        """
                        scope: demo
                        postgresql:
                          listen: 127.0.0.1:5432
                          pg_ctl_timeout: soon
                          authentication:
                            superuser: {password: [secret]}
                        restapi: {listen: '127.0.0.1:8008', allowlst: [a]}
                        log:
                          level: loud
                          file_num: -1
                        bootstrap:
                          dcs:
                            ttl: 5
                            postgresql: {parameters: {max_connections: 0, work_mem: 8MB}}
                        """);
        assertThat(told(check))
                .containsExactly(
                        "name  is not defined. Required: Name of this member, unique in the cluster. (a.yml)",
                        "log.level loud didn't pass validation: Wrong value, allowed: one of DEBUG,"
                                + " INFO, WARNING, ERROR, CRITICAL, WARN, FATAL (a.yml:9:3)",
                        "log.file_num -1 didn't pass validation: Wrong value, allowed: whole"
                                + " number, 0 or more (a.yml:10:3)",
                        "restapi.allowlst: unknown key, did you mean allowlist? (a.yml:7:37)",
                        "bootstrap.dcs.ttl 5 didn't pass validation: Wrong value, allowed: whole"
                                + " number, 20 or more (s) (a.yml:13:5)",
                        "bootstrap.dcs.postgresql.parameters.max_connections 0 didn't pass"
                                + " validation: Wrong value, allowed: whole number, 25 or more"
                                + " (a.yml:14:31)",
                        "postgresql.data_dir  is not defined. Required: PostgreSQL data directory."
                                + " (a.yml:2:1)",
                        "postgresql.authentication.superuser.password ****** is not a string,"
                                + " allowed: string (a.yml:6:17)",
                        "postgresql.pg_ctl_timeout soon is not an integer, allowed: whole number,"
                                + " 0 or more (s) (a.yml:4:3)",
                        "Can not find suitable configuration of distributed configuration store."
                                + " Available implementations: consul, etcd, etcd3, exhibitor,"
                                + " kubernetes, raft, zookeeper; add a section for your DCS");
        assertThat(check.config()).isEmpty();
    }

    private static final String GOOD =
            """
            scope: demo
            name: a
            restapi: {listen: '127.0.0.1:8008'}
            etcd3: {hosts: 'h:2379'}
            postgresql: {listen: '127.0.0.1:5432', data_dir: /data}
            """;

    @Test
    void whatIsRefusedForAnotherReasonIsAmongThem() throws IOException {
        assertThat(
                        told(
                                check(
                                        GOOD.replace(
                                                        "name: a",
                                                        "name: a\nctl: {authentication: {username: u}}")
                                                + "consul: {}\ncitus: {group: 0, database: c}\n"
                                                + "bootstrap: {initdb: [{pgdata: /x}]}\n")))
                .hasSize(4)
                .anyMatch(line -> line.startsWith("ctl.authentication needs both"))
                .anyMatch(line -> line.startsWith("more than one DCS section (consul, etcd3)"))
                .anyMatch(line -> line.startsWith("citus is not supported"))
                .anyMatch(line -> line.startsWith("option pgdata of initdb is not allowed"));
    }

    @Test
    void whatIsAllowedAndDoesNotGoTogetherIsARemark() throws IOException {
        ConfigCheck check =
                check(GOOD + "bootstrap: {dcs: {ttl: 30, retry_timeout: 20, failsafe_mode: on}}\n");
        assertThat(check.problems()).isEmpty();
        assertThat(check.config()).isPresent();
        assertThat(check.remarks())
                .singleElement()
                .asString()
                .startsWith("bootstrap.dcs: Violated the rule");
    }

    @Test
    void aWrongValueThatAMemberCanDoWithoutIsToldOnceAtItsStart() throws IOException {
        String text = GOOD + "log: {max_queue_size: many}\ntags: {nofailover: maybe}\n";
        Path file = Files.writeString(directory.resolve("a.yml"), text);
        ConfigLoader.Loaded loaded = ConfigLoader.load(Optional.of(file), Map.of(), false);
        assertThat(loaded.config().log().mostWaiting()).isEmpty();
        assertThat(loaded.warnings())
                .hasSize(2)
                .anyMatch(line -> line.startsWith("log.max_queue_size must be a whole number"))
                .anyMatch(line -> line.contains("is treated as on"));
    }

    @Test
    void secretsAreNotPrinted() throws IOException {
        ConfigCheck check =
                check(
                        GOOD
                                + """
                                ctl: {authentication: {username: u, password: geheim}}
                                zookeeper: {auth_data: {digest: 'u:geheim'}}
                                mystore: {token: geheim, url: 'http://u:geheim@h:1'}
                                """);
        String yaml = ConfigText.yaml(ConfigText.shown(check.document()));
        assertThat(yaml).doesNotContain("geheim").contains("http://u:******@h:1", "username: u");
        assertThat(ConfigText.withSources(check.document(), check.places()))
                .doesNotContain("geheim")
                .contains("a.yml:1:1\n")
                .contains("postgresql.data_dir: /data  # ");
    }
}
