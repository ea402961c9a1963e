package io.matriarch.postgres;

import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.replication.Follower;
import io.matriarch.postgres.replication.OfferedWal;
import io.matriarch.postgres.replication.Promoter;
import io.matriarch.postgres.replication.SiteCatchUp;
import io.matriarch.postgres.replication.WalFetcher;
import io.matriarch.postgres.rewind.CrashRecoverer;
import io.matriarch.postgres.rewind.Divergence;
import io.matriarch.postgres.rewind.Rewinder;
import io.matriarch.postgres.server.MemberFiles;
import java.util.function.Consumer;

/** Carries out one action. Runs on the action thread. */
record Actions(
        MemberFiles memberFiles,
        UntestedVersion version,
        SetupActions setup,
        CloneActions clones,
        StartStopActions server,
        Promoter promoter,
        Follower follower,
        SiteCatchUp catchUp,
        WalFetcher walFetcher,
        OfferedWal offeredWal,
        Divergence divergence,
        Rewinder rewinder,
        CrashRecoverer recoverer) {

    ActionResult run(
            PostgresAction action, Consumer<ActionProgress> progress, Cancellation cancellation) {
        boolean replacesData = replacesData(action);
        if (replacesData
                || action instanceof PostgresAction.Follow
                || action instanceof PostgresAction.StartStandby) {
            memberFiles.walFetch().end();
        }
        if (replacesData) {
            memberFiles.termFile().suspend();
        }
        try {
            ActionResult result =
                    setup.adoptFor(action, cancellation)
                            .orElseGet(() -> carryOut(action, progress, cancellation));
            // pg_rewind copies the owner files of its source.
            if (action instanceof PostgresAction.Rewind || replacesData && result.succeeded()) {
                memberFiles.unfinished().external().claimOrWarn();
            }
            return result;
        } finally {
            if (replacesData) {
                memberFiles.termFile().restore();
                version.warn();
            }
        }
    }

    private static boolean replacesData(PostgresAction action) {
        return action instanceof PostgresAction.Bootstrap
                || action.clonesData()
                || action instanceof PostgresAction.Rewind;
    }

    private ActionResult carryOut(
            PostgresAction action, Consumer<ActionProgress> progress, Cancellation cancellation) {
        if (action instanceof PostgresAction.Bootstrap) {
            return setup.bootstrap(cancellation);
        } else if (action instanceof PostgresAction.Clone it) {
            return clones.fromMember(it, cancellation);
        } else if (action instanceof PostgresAction.CloneFromBackup) {
            return clones.fromBackup(cancellation);
        } else if (action instanceof PostgresAction.CloneOtherSite it) {
            return clones.fromPrimaryCluster(it.site(), cancellation);
        } else if (action instanceof PostgresAction.CatchUp it) {
            return catchUp.run(it.site(), cancellation);
        } else if (action instanceof PostgresAction.FetchWal it) {
            return walFetcher.fetch(it.source(), it.target(), cancellation);
        } else if (action instanceof PostgresAction.FetchOfferedWal it) {
            return offeredWal.fetch(it, cancellation);
        } else if (action instanceof PostgresAction.Reinitialize it) {
            return clones.reinitialize(it, cancellation);
        } else if (action instanceof PostgresAction.StartPrimary it) {
            return server.startPrimary(it.timeout(), cancellation);
        } else if (action instanceof PostgresAction.StartStandby it) {
            return server.startStandby(it, cancellation);
        } else if (action instanceof PostgresAction.Stop it) {
            return server.stop(it, progress, cancellation);
        } else if (action instanceof PostgresAction.Restart it) {
            return server.restart(it.timeout(), cancellation);
        } else if (action instanceof PostgresAction.Promote it) {
            memberFiles.walFetch().discardDownload();
            return promoter.promote(it, progress, cancellation);
        } else if (action instanceof PostgresAction.Follow it) {
            return follower.follow(it.upstream(), cancellation);
        } else if (action instanceof PostgresAction.CheckDivergence it) {
            return divergence.check(it.leader(), () -> server.stopStandby(cancellation));
        } else if (action instanceof PostgresAction.Rewind it) {
            return rewinder.rewind(it.leader(), cancellation);
        } else if (action instanceof PostgresAction.StopAtEndOfWal) {
            return server.stopAtEndOfWal();
        } else if (action instanceof PostgresAction.CrashRecovery it) {
            return recoverer.recover(it.floor(), cancellation);
        }
        throw new IllegalArgumentException("unknown action " + action);
    }
}
