package io.matriarch.daemon;

import io.matriarch.daemon.logging.Logs;
import io.matriarch.daemon.wiring.TrainingRun;
import io.matriarch.engine.plugin.DcsProviders;

/** The daemon's training runs, from which {@code java-setup} creates the CDS archives. */
final class Warmup {
    /** A field, because Java unloads the classes of a loader that is no longer reachable. */
    private static DcsProviders providers;

    private Warmup() {}

    /**
     * Exits with 0 if the run succeeded.
     *
     * @param arguments {@code member} for the daemon's base archive; {@code daemon} for its second
     *     archive; {@code raft} for that of a daemon on embedded Raft
     */
    public static void main(String[] arguments) {
        Logs.neverWait();
        int code =
                Main.guarded(
                        () -> {
                            providers = DcsProviders.find(Main.home());
                            if (arguments[0].equals("member")) {
                                TrainingRun.member(providers);
                            } else if (arguments[0].equals("raft")) {
                                providers.keepOnly("raft");
                                providers.loadAhead();
                                TrainingRun.member(providers);
                            } else {
                                // Other backends would be resident in every daemon.
                                providers.keepOnly("etcd3");
                                providers.loadAhead();
                                TrainingRun.etcdClient(providers);
                            }
                            return 0;
                        });
        Logs.drain();
        System.exit(code);
    }
}
