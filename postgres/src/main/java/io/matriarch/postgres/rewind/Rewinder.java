package io.matriarch.postgres.rewind;

import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.HalfRewound;
import io.matriarch.postgres.server.Instance;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs pg_rewind, but only against a leader that has checkpointed on its timeline. */
public final class Rewinder {
    private static final Logger log = LoggerFactory.getLogger(Rewinder.class);

    /** It goes by the number alone, and then does nothing. */
    private static final String SAME_NUMBER = "are on the same timeline";

    private final Instance instance;
    private final ConfigFiles files;
    private final Stopper stopper;
    private final ReadyWal readyWal;
    private final HalfRewound halfRewound;
    private final PgRewind pgRewind;

    public Rewinder(
            Instance instance,
            ConfigFiles files,
            Stopper stopper,
            ReadyWal readyWal,
            StoppedSettings settings) {
        this.instance = instance;
        this.files = files;
        this.stopper = stopper;
        this.readyWal = readyWal;
        this.halfRewound = new HalfRewound(instance);
        this.pgRewind = new PgRewind(instance, files, settings, halfRewound);
    }

    public ActionResult rewind(Member leader, Cancellation cancellation) {
        if (leader.connUrl().isEmpty()) {
            return new ActionResult.NotYet(leader.name() + " has no conn_url in its member key");
        }
        ActionResult stopped =
                stopper.stop(StopMode.FAST, false, Optional.empty(), p -> {}, cancellation);
        if (!stopped.succeeded()) {
            return stopped;
        }
        if (halfRewound.underWay()) {
            return new ActionResult.NotYet("an earlier pg_rewind is still running on this member");
        }
        if (!halfRewound.present()) {
            readyWal.archive(cancellation);
        }
        Optional<String> wait = notReady(leader);
        if (wait.isPresent()) {
            log.info("{}", wait.get());
            return new ActionResult.NotYet(wait.get());
        }
        try {
            // A former primary's file lacks restore_command, which pg_rewind looks for there.
            files.write(
                    Role.REPLICA,
                    Recovery.standbyOf(
                            Optional.of(
                                    new Upstream(leader.name(), leader.connUrl().orElseThrow()))));
            boolean again = halfRewound.present();
            Commands.Result result = pgRewind.run(leader, cancellation);
            log.info("pg_rewind exit code={}", result.code());
            log.info(" output={}", result.output().strip());
            if (result.ok()) {
                return !again && result.output().contains(SAME_NUMBER)
                        ? new ActionResult.Failed(
                                "pg_rewind cannot rewind this member: its timeline has diverged"
                                        + " from that of "
                                        + leader.name()
                                        + ", but has the same number")
                        : new ActionResult.Succeeded();
            }
            return cancellation.cancelled()
                    ? new ActionResult.Cancelled()
                    : failure(leader, result.lastLine());
        } catch (HalfRewound.Unmarked e) {
            log.error("{}", e.getMessage());
            return new ActionResult.NotYet(e.getMessage());
        } catch (IOException | IllegalArgumentException e) {
            return new ActionResult.Failed("could not run pg_rewind: " + ErrorText.of(e));
        }
    }

    /** Before its checkpoint a new primary's control file still shows the old timeline. */
    private Optional<String> notReady(Member leader) {
        try {
            LeaderProbe.Readiness readiness =
                    new LeaderProbe(instance.config(), leader).readiness();
            return readiness.writable() && readiness.checkpointed()
                    ? Optional.empty()
                    : Optional.of("Waiting for checkpoint on " + leader.name() + " before rewind");
        } catch (SQLException e) {
            return Optional.of("could not query " + leader.name() + ": " + e.getMessage());
        }
    }

    private ActionResult failure(Member leader, String reason) {
        try {
            if (new LeaderProbe(instance.config(), leader).readiness().writable()) {
                return new ActionResult.Failed(
                        "Failed to rewind from healthy primary: " + leader.name() + ": " + reason);
            }
        } catch (SQLException e) {
            log.warn("could not query the leader after pg_rewind failed: {}", e.getMessage());
        }
        String why = "Failed to rewind because primary " + leader.name() + " become unreachable";
        log.error("{}: {}", why, reason);
        boolean damaged = instance.controlData().filter(control -> control.rewindable()).isEmpty();
        return damaged ? new ActionResult.Failed(why) : new ActionResult.NotYet(why);
    }
}
