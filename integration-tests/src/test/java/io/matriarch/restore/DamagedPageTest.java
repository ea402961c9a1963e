package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.engine.host.BackupRequest;
import io.matriarch.engine.host.HostProtocol;
import io.matriarch.engine.host.HostRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** From version 2.60 on, pgBackRest refuses a damaged page unless it is told otherwise. */
@Tag("long")
class DamagedPageTest {
    @RegisterExtension final RestoreLab lab = new RestoreLab();

    @Test
    void suspendsOnlyTheAutomaticExpiry() throws Exception {
        Node node = lab.start(LabBackupTool.PGBACKREST, 15, 1);
        node.stop();
        lab.on(
                node,
                "pg_controldata node1 | grep -q 'checksum version: *1' || pg_checksums --enable --no-sync node1");
        node.start();
        lab.cluster.awaitPrimary(lab.cluster.nodes());
        node.execute(
                "create table unused with (autovacuum_enabled = off) as select generate_series(1, 1000)");
        node.execute("checkpoint");
        String file = node.value("select pg_relation_filepath('unused')");
        lab.members.shell("printf damage | dd of=node1/" + file + " bs=1 seek=9000 conv=notrunc");
        lab.on(node, "pgbackrest --stanza=demo --type=full --no-expire-auto backup");

        assertThat(lab.restore("--to-end").succeed()).contains("invalid page checksums", file);
        assertThat(lab.queryRestored("select count(*) from orders")).isEqualTo("1000");

        assertThat(runBackupJob(node)).doesNotContain("No backup is due");
        assertThat(lab.members.shell("ls -d pgbackrest/backup/demo/2*F")).hasLineCount(2);

        expireAsApplyDoes(node);
        assertThat(lab.members.shell("ls -d pgbackrest/backup/demo/2*F")).hasLineCount(1);
    }

    /** A backup that was deleted by hand makes another one due. */
    private String runBackupJob(Node node) throws Exception {
        return lab.on(
                node,
                """
                pgbackrest --stanza=demo --type=diff --no-expire-auto backup
                rm -r pgbackrest/backup/demo/2*D
                matriarchctl --members 127.0.0.1:%d backup-if-due demo --pgbackrest-config $PGBACKREST_CONFIG --hour 1
                """
                        .formatted(lab.cluster.lab().member(node.name()).restPort()));
    }

    /** The lab runs as the members' user already. */
    private void expireAsApplyDoes(Node node) throws Exception {
        HostRequest request = new BackupRequest.Expire(lab.on(node, "cat $PGBACKREST_CONFIG"));
        lab.on(
                node,
                """
                mkdir stubs; printf '#!/bin/sh\\nshift 3; exec "$@"' >stubs/runuser; chmod +x stubs/runuser
                PATH=$PWD/stubs:$PATH matriarch host-agent --protocol %s <<'END'
                %sEND
                """
                        .formatted(
                                HostProtocol.VERSION,
                                new HostProtocol.Call(1, "demo", "/unused", request).line()));
    }
}
