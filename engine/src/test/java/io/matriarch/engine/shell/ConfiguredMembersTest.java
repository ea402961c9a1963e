package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.matriarch.engine.config.load.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The other members that a configuration file names. No connection is made here. */
class ConfiguredMembersTest {
    private static final String ETCD = "etcd3: {host: '127.0.0.1:2379'}\n";

    @TempDir Path directory;

    @Test
    void aFileWithoutAddressesNamesNoMembers() throws IOException {
        assertThat(members(ETCD)).isEmpty();
    }

    @Test
    void ctlMembersAreListedWithoutThisMember() throws IOException {
        String ctl =
                "ctl: {members: ['DB1:8008', 'localhost:8008', 'db2:8008', 'https://db3:8008',"
                        + " 'db1:8009']}\n";
        assertThat(members(ETCD + ctl))
                .containsExactly(
                        entry("db2:8008 (ctl.members)", "http://db2:8008"),
                        entry("https://db3:8008 (ctl.members)", "https://db3:8008"),
                        entry("db1:8009 (ctl.members)", "http://db1:8009"));
    }

    @Test
    void raftPartnersAreListedAsTcpAddresses() throws IOException {
        assertThat(members("raft: {self_addr: 'db1:2222', partner_addrs: ['db2:2222', '[::1]:3']}"))
                .containsExactly(
                        entry("db2:2222 (raft.partner_addrs)", "tcp://db2:2222"),
                        entry("[::1]:3 (raft.partner_addrs)", "tcp://[::1]:3"));
    }

    private Map<String, String> members(String sections) throws IOException {
        String common =
                """
                scope: demo
                name: node1
                restapi: {listen: '0.0.0.0:8008', connect_address: 'db1:8008'}
                postgresql:
                  listen: 127.0.0.1:5432
                  connect_address: db1:5432
                  data_dir: %s
                  authentication:
                    superuser: {username: postgres, password: zebra}
                    replication: {username: replicator, password: zebra}
                """
                        .formatted(directory.resolve("data"));
        Path file = Files.writeString(directory.resolve("node1.yml"), common + sections);
        return ConfiguredMembers.of(ConfigLoader.load(Optional.of(file), Map.of(), false).config());
    }
}
