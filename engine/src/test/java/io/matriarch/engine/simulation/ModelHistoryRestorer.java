package io.matriarch.engine.simulation;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.OwnTimelines;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Term;
import java.util.Optional;

/**
 * What one daemon does about the {@link WalArchive}. It models {@code RestoreCommand}, {@code
 * HistoryRestorer} and {@code TimelineSkipper} of the postgres module, and has the same inputs.
 */
final class ModelHistoryRestorer {
    private final Node node;
    private final Server server;
    private final Optional<Term> inherited;
    private Optional<ClusterView> view = Optional.empty();
    private boolean standbyCluster;

    ModelHistoryRestorer(Node node) {
        this.node = node;
        this.server = node.server();
        this.inherited = server.termFile().map(Server.TermFile::term);
    }

    /** Runs in each HA loop cycle. */
    void apply(Settings settings, Optional<ClusterView> next) {
        view = next.or(() -> view);
        standbyCluster = settings.otherSite().isPresent();
        if (server.phase() == Server.Phase.STANDBY && !server.isBeingPromoted()) {
            prepareStandby();
        }
    }

    /** Sets the {@code restore_command}, and restores the cluster's newest history file. */
    void prepareStandby() {
        if (server.archiveRecovery().isEmpty() || !server.hasData()) {
            return;
        }
        ArchiveRecovery recovery = server.archiveRecovery().get();
        boolean exempt = node.isPeer() || standbyCluster;
        recovery.readHistoryFiles(exempt || server.tempo().plainRestoreCommand);
        if (!exempt && !recovery.archive().isHung()) {
            restoreHistory(recovery);
        }
    }

    private void restoreHistory(ArchiveRecovery recovery) {
        Timeline local = server.timeline();
        OwnTimelines own =
                OwnTimelines.of(
                        local.number(),
                        new Lsn(server.checkpoint()),
                        server.systemId().orElseThrow(),
                        view,
                        inherited);
        own.newestFirst().stream()
                .filter(number -> number > recovery.newestLocal(local).number())
                .flatMap(number -> recovery.archive().history(number).stream())
                .filter(timeline -> own.accepts(timeline.number(), timeline.history()))
                .findFirst()
                .ifPresent(server::restoreHistory);
    }

    /** A promotion skips the numbers that members have used, and then those in the archive. */
    int lastSkippedTimeline(int highestOfMembers) {
        return server.archiveRecovery()
                .filter(recovery -> !recovery.archive().isHung())
                .map(
                        recovery ->
                                recovery.archive()
                                        .lastConsecutive(
                                                Math.max(highestOfMembers, server.newestHistory())))
                .orElse(highestOfMembers);
    }
}
