package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whoever runs what the manual says reaches nobody but this machine: the sample addresses may be
 * somebody's. Nothing is run here.
 */
class ManualTest {
    private static final String FILE = "/lab/node1.yml";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Before you start",
                "Switch to Matriarch",
                "Roll back to Patroni",
                "Move from etcd v2 to v3"
            })
    void commandsOfAMigrationStayInTheLab(String chapter) throws Exception {
        for (Manual.Block block : Manual.chapter("migrating.md", chapter)) {
            for (String line : block.lines()) {
                if (!line.startsWith("systemctl ")) {
                    assertThat(Migration.here(line, FILE, 1234))
                            .doesNotContain("/etc/")
                            .doesNotContain("192.168.")
                            .matches(
                                    typed ->
                                            typed.contains(FILE)
                                                    || typed.contains("//127.0.0.1:1234/"));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "curl --silent http://192.168.1.12:8008/readiness",
                "curl --silent http://node1:8008/readiness",
                "curl --silent node1",
                "curl --silent 3232235787",
                "curl --proxy node1 http://192.168.1.11:8008/readiness",
                "curl --silent http://192.168.1.11:8008/readiness node1",
                "patronictl -c /etc/patroni/other.yml list",
                "patronictl -d node1 -c /etc/patroni/config.yml list",
                "patronictl -c /etc/patroni/config.yml list; ping node1",
                "ping -c 1 node1",
            })
    void aCommandThatMayLeadElsewhereIsNotTyped(String line) {
        assertThatThrownBy(() -> Migration.here(line, FILE, 1234))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("not run, because ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server node1 192.168.1.11:5432 check port 8008",
                "targets: ['127.0.0.1:8008', 'node1:8008']",
                "-e http://127.0.0.1:8008,http://node1.example/",
                "http://127.0.0.1@node1/",
                "http://127.0.0.1.example:80/",
                "* = host=node1 port=5000",
                "http://[fe80::1]:80/",
                "listen_addr = 0.0.0.0",
                "ping 192.168.1.11",
            })
    void textWithAnAddressOfElsewhereIsNotUsed(String text) {
        assertThatThrownBy(() -> Manual.local(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is not this machine");
    }

    @Test
    void textOfThisMachineIsUsedAsItIs() {
        String text =
                "a: 5\nserver node1 127.0.0.1:5432\nhttp://localhost:80/, host=127.0.0.1 port=1\n";
        assertThat(Manual.local(text)).isEqualTo(text);
    }
}
