package io.matriarch.postgres.archive;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.OwnTimelines;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.wal.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the history of the cluster's own timelines from the WAL archive to {@code pg_wal}. A
 * standby cannot do that itself: see {@link RestoreCommand}.
 */
public final class HistoryRestorer {
    private static final Logger log = LoggerFactory.getLogger(HistoryRestorer.class);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final LifecycleView lifecycle;
    private final DcsCache dcs;
    private final MemberFiles memberFiles;
    private final WalArchive archive;

    public HistoryRestorer(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            LifecycleView lifecycle,
            DcsCache dcs,
            MemberFiles memberFiles,
            WalArchive archive) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.dcs = dcs;
        this.memberFiles = memberFiles;
        this.archive = archive;
    }

    /**
     * Restores the newest own timeline that the archive has, unless {@code pg_wal} has it already.
     *
     * @return the own timeline numbers under which the archive has another history
     */
    public List<Integer> restore(Cancellation cancellation) throws IOException {
        Optional<String> command = RestoreCommand.restricted(installation.get().config());
        Optional<OwnTimelines> own = command.flatMap(any -> ownTimelines());
        if (own.isEmpty()) {
            return List.of();
        }
        Optional<ServerProcess> server = tracker.lastSeen();
        Role role = lifecycle.role();
        List<Integer> rejected = new ArrayList<>();
        for (int timeline : own.get().newestFirst()) {
            if (Files.exists(HistoryFile.of(installation.get().dataPath(), timeline))) {
                break;
            }
            Optional<String> text = archive.history(command.get(), timeline, cancellation);
            // A promotion or a rewind may have begun while the command ran.
            if (cancellation.cancelled()
                    || !server.equals(tracker.lastSeen())
                    || role != lifecycle.role()
                    || server.isPresent() && timeline > own.get().local() && leads()) {
                break;
            }
            if (text.isPresent()) {
                if (own.get().accepts(timeline, parse(timeline, text.get()))) {
                    TimelinePlaceholders.installHistory(
                            installation.get().files(),
                            installation.get().dataPath(),
                            own.get().local(),
                            timeline,
                            text.get());
                    log.info(
                            "restored the history file of timeline {} from the WAL archive",
                            timeline);
                    break;
                }
                rejected.add(timeline);
            }
        }
        return rejected;
    }

    /** The promotion checks the history files once, and must not get another one afterwards. */
    private boolean leads() {
        return dcs.view()
                .filter(view -> view.isLeader(installation.get().memberName()))
                .isPresent();
    }

    /** Empty if pg_control cannot be read. */
    Optional<OwnTimelines> ownTimelines() {
        return ControlFile.head(installation.get())
                .map(
                        head ->
                                OwnTimelines.of(
                                        head.timeline(),
                                        head.checkpoint(),
                                        head.systemId(),
                                        dcs.view(),
                                        memberFiles.termFile().inherited()));
    }

    private static List<HistoryLine> parse(int timeline, String text) throws IOException {
        try {
            return HistoryFile.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IOException("the history file of timeline " + timeline + " is damaged", e);
        }
    }
}
