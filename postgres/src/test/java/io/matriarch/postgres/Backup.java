package io.matriarch.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.postgres.clone.UnfinishedCopyTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What somebody has of a server that is no more: base backups and an archive. Its table has two
 * rows at the restore point {@code before}, of which the second is in the archive alone, and a
 * third one that was a mistake. Its superuser has another password than the members.
 *
 * @param archive WAL files
 * @param bare without WAL of its own
 * @param whole with the WAL that it needs
 * @param restorePoint where the restore point lies
 */
public record Backup(Path archive, Path bare, Path whole, String restorePoint) {
    private static final String SCRIPT =
            """
            set -e
            cd "$1"; PATH=$2:$PATH; export PGPASSWORD=theirs PGHOST=$1 PGUSER=postgres
            mkdir archive; echo theirs >pw
            initdb -D data -U postgres -A scram-sha-256 --pwfile=pw --no-sync
            pg_ctl -D data -w -l log -o "-c listen_addresses='' -c unix_socket_directories=$1 \
              -c archive_mode=on -c 'archive_command=cp %p $1/archive/%f'" start
            sql() { psql -qAtc "$1"; }
            sql "create table t as select 1 as a"
            pg_basebackup -D bare -X none -c fast --no-sync
            pg_basebackup -D whole -X stream -c fast --no-sync
            sql "insert into t values (2)"
            sql "select pg_create_restore_point('before')" >lsn
            sql "insert into t values (666)"
            sql "select pg_switch_wal()"
            pg_ctl -D data -w stop
            """;

    public static Backup make(Path base) throws IOException, InterruptedException {
        Path place = UnfinishedCopyTest.own(Files.createDirectory(base.resolve("backup")));
        List<String> words = new ArrayList<>(Node.PREFIX);
        words.addAll(List.of("sh", "-c", SCRIPT, "sh", place.toString()));
        words.add(Node.binaries().toString());
        Path output = base.resolve("backup.out");
        int code =
                new ProcessBuilder(words)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start()
                        .waitFor();
        assertThat(code).as(() -> text(output)).isZero();
        return new Backup(
                place.resolve("archive"),
                place.resolve("bare"),
                place.resolve("whole"),
                Files.readString(place.resolve("lsn")).strip());
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** As it stands in a configuration. */
    public String restoreCommand() {
        return "cp " + archive + "/%f %p";
    }
}
