package io.matriarch.postgres;

import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.archive.UnarchivedWal;
import io.matriarch.postgres.bootstrap.Adoption;
import io.matriarch.postgres.clone.ReplicaCreator;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.replication.Follower;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The actions that take a base backup, and start it as a standby. */
record CloneActions(
        Supplier<Installation> installation,
        PostmasterTracker tracker,
        MemberFiles memberFiles,
        Adoption adoption,
        ReplicaCreator creator,
        Stopper stopper,
        Follower follower,
        UnarchivedWal unarchived) {

    ActionResult fromMember(PostgresAction.Clone clone, Cancellation cancellation) {
        ActionResult created =
                obstacle().orElseGet(() -> creator.create(clone.source(), false, cancellation));
        return start(created, Optional.of(clone.follow()), cancellation);
    }

    ActionResult fromBackup(Cancellation cancellation) {
        ActionResult created =
                obstacle().orElseGet(() -> creator.createWithoutLeader(cancellation));
        return start(created, Optional.empty(), cancellation);
    }

    ActionResult fromPrimaryCluster(Upstream upstream, Cancellation cancellation) {
        ActionResult created = obstacle().orElseGet(() -> creator.create(upstream, cancellation));
        return start(created, Optional.of(upstream), cancellation);
    }

    ActionResult reinitialize(PostgresAction.Reinitialize it, Cancellation cancellation) {
        ActionResult stopped =
                stopper.stop(StopMode.IMMEDIATE, false, Optional.empty(), p -> {}, cancellation);
        if (!stopped.succeeded()) {
            return stopped;
        }
        unarchived.beforeReplacement(cancellation);
        if (cancellation.cancelled()) {
            return new ActionResult.Cancelled();
        }
        ActionResult created = creator.create(it.source(), it.fromLeader(), cancellation);
        return start(created, Optional.of(it.follow()), cancellation);
    }

    /** Only a reinitialization may replace existing data. */
    private Optional<ActionResult> obstacle() {
        Optional<String> root = Starter.rootRefusal(installation.get());
        if (root.isPresent()) {
            return Optional.of(new ActionResult.Failed(root.get()));
        }
        if (!memberFiles.unfinished().vacant() || tracker.postmaster().isPresent()) {
            return Optional.of(
                    new ActionResult.Failed(
                            "cannot take a base backup: data directory "
                                    + installation.get().dataPath()
                                    + " is not empty"));
        }
        return adoption.claim().map(ActionResult.Failed::new);
    }

    private ActionResult start(
            ActionResult created, Optional<Upstream> upstream, Cancellation cancellation) {
        Duration limit = installation.get().config().pgCtlTimeout();
        return created.succeeded() ? follower.startStandby(upstream, limit, cancellation) : created;
    }
}
