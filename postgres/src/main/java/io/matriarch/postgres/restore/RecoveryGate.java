package io.matriarch.postgres.restore;

import io.matriarch.postgres.os.FileTrees;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.wal.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The restore_command of a {@link SideServer}. Through it, the daemon watches and controls recovery
 * without a login. That is needed because a standby accepts no connections while a transaction with
 * more than 64 subtransactions has been open since the start of its replay.
 *
 * <p>Such a server does not pause at its target either, but begins its promotion. The first thing
 * that it then does is to request the next history file, so the command holds that request.
 */
record RecoveryGate(RestoreDirectory directory) {
    /** It is a file because PostgreSQL before 16 cuts a restore_command at 1023 bytes. */
    private static final String SCRIPT =
            """
            gate=${0%/*} name=$1 path=$2 command=$3
            if [ -e "$gate/hold/$name" ]; then
                : >"$gate/held"
                while [ -e "$gate/hold/$name" ]; do sleep 0.1; done
            fi
            case $name in *.history) exit 1 ;; esac
            [ ! -e "$gate/settled" ] || exit 1
            ancestors=$(grep "${name#????????}$" "$gate/switchpoints")
            case $ancestors in *$name*) exit 1 ;; esac
            [ ! -e "$gate/detached" ] && sh -c "$command"
            code=$?
            # PostgreSQL reads a prepared transaction from the file of the timeline that it replays.
            [ $code != 0 ] || for copy in $ancestors; do
                : >"pg_wal/archive_status/$copy.done" && cp "$path" "pg_wal/$copy" || exit 200
            done
            echo "$name $code" >>"$gate/requests"
            exit $code
            """;

    /** A server that starts can read the same segment three times. */
    private static final int REQUESTS_AT_END = 4;

    private Path file(String name) {
        return directory.file("gate").resolve(name);
    }

    /**
     * Returns the restore_command for a server that is about to start.
     *
     * @param command reads the archive
     * @param switchpoints see {@link SideTimelines#abandonedSegments}
     */
    String reset(String command, List<String> switchpoints) throws IOException {
        FileTrees.delete(file(""));
        Files.createDirectories(file("hold"));
        Files.write(file("switchpoints"), switchpoints);
        clear("requests");
        Path script = Files.writeString(file("restore.sh"), SCRIPT);
        return BackupTool.commandLine(List.of("sh", script.toString()))
                + " %f %p "
                + ShellWords.quote(command);
    }

    private void clear(String name) throws IOException {
        Files.writeString(file(name), "");
    }

    /** Keeps a server that recovers along this timeline from leaving recovery. */
    void holdPromotion(int timeline) throws IOException {
        clear("hold/" + HistoryFile.name(timeline + 1));
    }

    /** Replay has ended, and the server waits for {@link #allowPromotion}. */
    boolean isHolding() {
        return Files.exists(file("held"));
    }

    void allowPromotion() throws IOException {
        detach();
        Files.deleteIfExists(file("settled"));
        FileTrees.delete(file("hold"));
    }

    WalRequests requests() throws IOException {
        return WalRequests.parse(FileTree.tail(file("requests")));
    }

    /** From now on, the server gets no WAL from the archive. */
    void detach() throws IOException {
        clear("detached");
        clear("requests");
    }

    private List<String> requestedSegments() throws IOException {
        return FileTree.tail(file("requests")).lines().map(line -> line.split(" ")[0]).toList();
    }

    Optional<String> lastRequest() throws IOException {
        return requestedSegments().stream().reduce((earlier, later) -> later);
    }

    /** A server without the archive keeps requesting one segment when it has replayed pg_wal. */
    boolean isAtEndOfWal() throws IOException {
        return Collections.frequency(requestedSegments(), lastRequest().orElse(""))
                >= REQUESTS_AT_END;
    }

    /** Records that the server has all WAL that it is to keep. It gets no more. */
    void settle() throws IOException {
        clear("settled");
    }

    boolean isSettled() {
        return Files.exists(file("settled"));
    }
}
