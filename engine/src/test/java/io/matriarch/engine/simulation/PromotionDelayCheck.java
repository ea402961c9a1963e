package io.matriarch.engine.simulation;

import java.time.Duration;

/** P14: no reader delays a promotion by more than 5 s, while the daemon and PostgreSQL can act. */
record PromotionDelayCheck(World world) implements Observer {
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final Duration STEP = Duration.ofMillis(100);

    @Override
    public void promotes(Node node) {
        if (node.server().readers().isBlocking()) {
            world.after(STEP, () -> check(node, STEP));
        }
    }

    private void check(Node node, Duration delay) {
        Server server = node.server();
        if (!server.isBeingPromoted() || !server.readers().isBlocking() || node.isPeer()) {
            return;
        }
        if (delay.compareTo(LIMIT) > 0) {
            world.violated(
                    "P14", "readers have delayed the promotion of " + node.name() + " for 5 s");
            return;
        }
        boolean exempt = Checks.helpless(node) || server.isStalled();
        world.after(STEP, () -> check(node, exempt ? Duration.ZERO : delay.plus(STEP)));
    }
}
