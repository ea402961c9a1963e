package io.matriarch.engine.simulation;

import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import java.util.Map;
import java.util.Optional;

/**
 * Another cluster, as one server whose own daemon makes no mistakes, and an operator who moves the
 * writes between the two sites: he demotes one before he promotes the other.
 */
final class SecondSite {
    /** As members call it. */
    static final String NAME = Upstream.otherSite("").member();

    static final Map<String, Object> SECTION =
            Map.of("standby_cluster", Map.of("host", "elsewhere"));

    private static final String KEY = "standby_cluster";
    private static final long TICK = 500_000_000L;

    private final Cluster cluster;
    private final World world;
    private final Faults faults;
    private final Server server;
    private Stage stage = Stage.HERE;
    private boolean ended;

    /** Where writes are taken, or on the way. */
    enum Stage {
        HERE,
        LEAVING,
        THERE,
        RETURNING
    }

    SecondSite(Cluster cluster, Faults faults) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.faults = faults;
        this.server = cluster.fleet().addElsewhere(NAME);
        world.after(TICK, this::tick);
    }

    Server server() {
        return server;
    }

    Stage stage() {
        return stage;
    }

    /** Nobody moves anything any more; the configuration is up to the caller. */
    void end() {
        ended = true;
    }

    /** The next planned step, if the operator sees that all is well. */
    void move() {
        Optional<Node> leader = leader();
        boolean well = leader.isPresent() && cluster.network().talks(leader.get().name(), NAME);
        if (ended || !well) {
            return;
        }
        // demote-cluster refuses a cluster whose leader is still a standby leader.
        if (stage == Stage.HERE
                && server.isStreaming()
                && !isStandbyLeader(leader.get().server())) {
            world.trace("##", "operator: demote this site");
            stage = Stage.LEAVING;
            faults.configure(faults.timing().with(SECTION));
        } else if (stage == Stage.THERE && leader.get().server().isStreaming()) {
            world.trace("##", "operator: demote the other site");
            stage = Stage.RETURNING;
            server.stop(StopMode.FAST, () -> {});
            server.whenDown(
                    () -> {
                        server.configure(true, upstream());
                        server.launch(() -> {});
                    });
        }
    }

    /** While this site is on its way to be demoted the operator thinks better of it. */
    void changeMind() {
        if (!ended && stage == Stage.LEAVING) {
            world.trace("##", "operator: no, promote this site");
            stage = Stage.HERE;
            faults.configure(faults.timing().without(KEY));
        }
    }

    /** The other site is lost, and this one has to go on without it. */
    void burn() {
        if (!ended && stage == Stage.THERE) {
            world.trace("##", "the other site burns down, operator: promote this site");
            server.crash();
            server.wipe();
            stage = Stage.HERE;
            faults.configure(faults.timing().without(KEY));
        }
    }

    private void tick() {
        if (ended) {
            return;
        }
        if (!server.hasData() || isLeftBehind()) {
            copy();
        }
        if (stage != Stage.THERE && server.phase() == Server.Phase.STANDBY) {
            follow();
        }
        if (stage == Stage.LEAVING && isDemoted()) {
            stage = Stage.THERE;
            server.promote(0, server::checkpointNow);
        } else if (stage == Stage.RETURNING && server.phase() == Server.Phase.STANDBY) {
            world.trace("##", "operator: promote this site");
            stage = Stage.HERE;
            faults.configure(faults.timing().without(KEY));
        }
        world.after(TICK, this::tick);
    }

    private static boolean isStandbyLeader(Server leader) {
        return leader.phase() == Server.Phase.STANDBY
                && leader.upstream().filter(Upstream::isOtherSite).isPresent();
    }

    private Optional<Node> leader() {
        return cluster.store().holder().flatMap(cluster::find);
    }

    private Optional<Upstream> upstream() {
        return leader().map(node -> new Upstream(node.name(), node.options().connUrl()));
    }

    /** This site went on without what the other one has: its own daemon copies it again. */
    private boolean isLeftBehind() {
        Optional<Server> primary = cluster.servingPrimary().map(Node::server);
        return stage == Stage.HERE
                && server.phase() == Server.Phase.STANDBY
                && primary.filter(
                                p ->
                                        !p.timeline()
                                                .continues(
                                                        server.timeline(),
                                                        server.position(),
                                                        p.position()))
                        .isPresent();
    }

    private void copy() {
        if (stage == Stage.HERE) {
            cluster.servingPrimary()
                    .ifPresent(
                            primary -> {
                                server.crash();
                                server.copyFrom(primary.server());
                                server.configure(true, upstream());
                                server.launch(() -> {});
                            });
        }
    }

    private void follow() {
        if (upstream().isPresent() && !upstream().equals(server.upstream())) {
            server.configure(true, upstream());
        }
    }

    /** As the operator's tool says it; and the other site's daemon fetches what it lacks first. */
    private boolean isDemoted() {
        Optional<Server> leading = leader().map(Node::server);
        return cluster.nodes().stream().noneMatch(node -> node.server().takesWrites())
                && server.phase() == Server.Phase.STANDBY
                && leading.filter(SecondSite::isStandbyLeader)
                        .filter(l -> l.position() <= server.position())
                        .isPresent();
    }
}
