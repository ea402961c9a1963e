package io.matriarch.postgres.replication;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.archive.HistoryRestorer;
import io.matriarch.postgres.archive.ShutdownSegment;
import io.matriarch.postgres.archive.WalArchive;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerLifecycle;
import io.matriarch.postgres.sql.ConnInfo;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the server a standby of somebody, or of nobody: by reload where that is enough. */
public final class Follower {
    private static final Logger log = LoggerFactory.getLogger(Follower.class);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ServerLifecycle lifecycle;
    private final DcsCache dcs;
    private final ConfigFiles files;
    private final Callbacks callbacks;
    private final Starter starter;
    private final Stopper stopper;
    private final Reloader reloader;
    private final ShutdownSegment shutdownSegment;
    private final HistoryRestorer history;

    public Follower(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ServerLifecycle lifecycle,
            DcsCache dcs,
            MemberFiles memberFiles,
            ConfigFiles files,
            Callbacks callbacks,
            Starter starter,
            Stopper stopper,
            Reloader reloader) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.dcs = dcs;
        this.files = files;
        this.callbacks = callbacks;
        this.starter = starter;
        this.stopper = stopper;
        this.reloader = reloader;
        this.shutdownSegment =
                new ShutdownSegment(installation, dcs, new StoppedSettings(installation, files));
        this.history =
                new HistoryRestorer(
                        installation,
                        tracker,
                        lifecycle,
                        dcs,
                        memberFiles,
                        new WalArchive(installation, "start").withStallTimeout());
    }

    /** By postgresql.conf. */
    public Optional<Upstream> configuredUpstream() {
        return reloader.upstream();
    }

    /**
     * Whether both postgresql.conf and the settings in effect name this upstream and no slot. They
     * differ until a reload, and on PostgreSQL 12 until a restart. If the query fails, only
     * postgresql.conf is checked.
     */
    boolean followsWithoutSlot(String url) {
        if (!connectsTo(url, files.configuredConnInfo().orElse(""))
                || !files.written("primary_slot_name").orElse("").isEmpty()) {
            return false;
        }
        try (Connection server = Sql.monitor(installation.get().login())) {
            return connectsTo(url, Sql.column(server, "SHOW primary_conninfo").get(0))
                    && Sql.column(server, "SHOW primary_slot_name").get(0).isEmpty();
        } catch (SQLException e) {
            log.debug("could not query the upstream of the local server: {}", e.getMessage());
            return true;
        }
    }

    private static boolean connectsTo(String url, String connInfo) {
        Map<String, String> wanted = ConnInfo.ofUrl(url, "");
        Map<String, String> actual = ConnInfo.read(connInfo);
        return wanted.get("host").equals(actual.get("host"))
                && wanted.get("port").equals(actual.get("port"));
    }

    /** Whoever follows another site leads a standby cluster. */
    private static Role role(Optional<Upstream> upstream) {
        return upstream.filter(Upstream::isOtherSite).isPresent()
                ? Role.STANDBY_LEADER
                : Role.REPLICA;
    }

    public ActionResult startStandby(
            Optional<Upstream> upstream, Duration timeout, Cancellation cancellation) {
        if (tracker.postmaster().isPresent()) {
            return follow(upstream, cancellation); // it runs, but perhaps as something else
        }
        Role role = role(upstream);
        Callbacks.Event event = event(Callbacks.Event.ON_START, role);
        return start(event, upstream, timeout, cancellation);
    }

    public ActionResult follow(Optional<Upstream> upstream, Cancellation cancellation) {
        Duration timeout = installation.get().config().pgCtlTimeout();
        if (tracker.postmaster().isEmpty()) {
            return startStandby(upstream, timeout, cancellation);
        }
        boolean reload =
                installation.get().directory().standbyConfigured()
                        && lifecycle.role() != Role.PRIMARY
                        && lifecycle.role() != Role.PROMOTED
                        && PostgresFeature.RELOADABLE_PRIMARY_CONNINFO.isIn(
                                installation.get().directory().major())
                        && files.paths().readInstead().isEmpty();
        return reload ? reload(upstream) : restart(upstream, timeout, cancellation);
    }

    private ActionResult reload(Optional<Upstream> upstream) {
        try {
            Role role = role(upstream);
            Callbacks.Event event = event(Callbacks.Event.ON_RELOAD, role);
            files.write(role, Recovery.standbyOf(upstream));
            boolean signalled = reloader.signal();
            lifecycle.reportUpstream(role);
            ActionResult result =
                    signalled
                            ? new ActionResult.Succeeded()
                            : new ActionResult.Failed(
                                    "could not signal PostgreSQL to reload its configuration");
            called(event, role, result);
            return result;
        } catch (IOException | IllegalArgumentException e) {
            return new ActionResult.Failed(
                    "could not change the upstream server: " + ErrorText.of(e));
        }
    }

    private ActionResult restart(
            Optional<Upstream> upstream, Duration timeout, Cancellation cancellation) {
        Role role = role(upstream);
        Callbacks.Event event = event(Callbacks.Event.ON_RESTART, role);
        lifecycle.report(ServerLifecycle.Event.RESTART_BEGUN);
        ActionResult stopped =
                stopper.stop(StopMode.FAST, false, Optional.empty(), p -> {}, cancellation);
        if (!stopped.succeeded()) {
            return stopped;
        }
        return start(event, upstream, timeout, cancellation);
    }

    private ActionResult start(
            Callbacks.Event event,
            Optional<Upstream> upstream,
            Duration timeout,
            Cancellation cancellation) {
        Role role = role(upstream);
        if (isDemotedWithItsCluster(role)) {
            Optional<String> unarchived =
                    shutdownSegment.archive(followsOnlyArchive(upstream), cancellation);
            if (cancellation.cancelled()) {
                return new ActionResult.Cancelled();
            }
            if (unarchived.isPresent()) {
                return new ActionResult.NotYet(unarchived.get());
            }
        }
        restoreHistory(cancellation);
        ActionResult result =
                starter.start(role, Recovery.standbyOf(upstream), timeout, cancellation);
        called(event, role, result);
        return result;
    }

    private boolean followsOnlyArchive(Optional<Upstream> upstream) {
        return upstream.filter(Upstream::isOtherSite)
                .or(() -> installation.get().config().site().map(Upstream::of))
                .filter(site -> site.connUrl().isEmpty())
                .isPresent();
    }

    /** Without the history, recovery would replay archived WAL past the cluster's switchpoints. */
    private void restoreHistory(Cancellation cancellation) {
        try {
            history.restore(cancellation);
        } catch (IOException e) {
            log.warn(
                    "could not restore the timeline history from the WAL archive: {}; retrying"
                            + " after PostgreSQL has started",
                    ErrorText.of(e));
        }
    }

    /**
     * Whether the last primary of this cluster is starting in a standby cluster. A cold copy of
     * another primary has the same pg_control, but its original goes on writing to the last
     * segment. So this daemon must have run it as a primary, or this member must lead a cluster
     * that has published a WAL position.
     */
    private boolean isDemotedWithItsCluster(Role next) {
        boolean leads = next == Role.STANDBY_LEADER;
        if (!leads && installation.get().config().site().isEmpty()) {
            return false;
        }
        boolean wasPrimaryHere =
                callbacks.called()
                        && Set.of(Role.PRIMARY, Role.PROMOTED, Role.DEMOTED)
                                .contains(lifecycle.role());
        boolean published = dcs.view().filter(view -> !view.status().optime().isZero()).isPresent();
        return wasPrimaryHere || (leads && published);
    }

    /** A former primary changes its role; first contact does not. */
    private Callbacks.Event event(Callbacks.Event plain, Role next) {
        boolean change =
                callbacks.called()
                        && switch (lifecycle.role()) {
                            case PRIMARY, PROMOTED, DEMOTED -> true;
                            case REPLICA, STANDBY_LEADER -> lifecycle.role() != next;
                            case UNINITIALIZED -> false;
                        };
        return change ? Callbacks.Event.ON_ROLE_CHANGE : plain;
    }

    private void called(Callbacks.Event event, Role role, ActionResult result) {
        // A change of role is told whatever came of the start; it has happened.
        if (event == Callbacks.Event.ON_ROLE_CHANGE || result.succeeded()) {
            callbacks.call(event, role);
        }
    }
}
