package io.matriarch.engine.simulation;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.MemberOptions;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** How the peer compares members: by bare positions, and whoever is silent does not count. */
final class PatroniRace {
    private final MemberOptions me;
    private final Settings settings;
    private final ClusterView view;
    private final Map<String, PeerStatus> able = new TreeMap<>();

    /**
     * @param answers of the other members
     */
    PatroniRace(
            MemberOptions me,
            Settings settings,
            ClusterView view,
            Map<String, PeerStatus> answers) {
        this.me = me;
        this.settings = settings;
        this.view = view;
        able.putAll(answers);
        able.values()
                .removeIf(
                        other ->
                                !other.running()
                                        || other.tags().nofailover()
                                        || other.watchdogFailed());
    }

    /** May this standby take the free lease? */
    boolean isHealthiest(Lsn mine) {
        if (candidate().filter(me.name()::equals).isPresent()) {
            return true;
        }
        if (settings.pause() || candidate().filter(able::containsKey).isPresent()) {
            return false;
        }
        Optional<String> leaving = view.failover().flatMap(FailoverRequest::leader);
        if (leaving.filter(me.name()::equals).isPresent()) {
            return able.values().stream().noneMatch(this::isCloseEnough);
        }
        boolean unnamed =
                settings.failsafeMode()
                        && !view.failsafe().isEmpty()
                        && !view.failsafe().containsKey(me.name());
        if (view.failover().isEmpty() && (unnamed || lags(mine))) {
            return false;
        }
        return able.keySet().stream()
                .filter(name -> leaving.filter(name::equals).isEmpty())
                .map(able::get)
                .noneMatch(other -> other.runningAsPrimary() || other.lsn().after(mine));
    }

    /** Can this leader do what the operator has asked for? */
    boolean canHandOver() {
        boolean meant =
                view.failover()
                        .flatMap(FailoverRequest::leader)
                        .orElse(me.name())
                        .equals(me.name());
        return meant
                && (candidate().isPresent()
                        ? candidate().map(able::get).filter(this::isCloseEnough).isPresent()
                        : !settings.pause()
                                && able.values().stream().anyMatch(this::isCloseEnough));
    }

    private Optional<String> candidate() {
        return view.failover().flatMap(FailoverRequest::candidate);
    }

    private boolean isCloseEnough(PeerStatus other) {
        return !lags(other.lsn());
    }

    private boolean lags(Lsn position) {
        return view.status().optime().minus(position) > settings.maximumLagOnFailover();
    }
}
