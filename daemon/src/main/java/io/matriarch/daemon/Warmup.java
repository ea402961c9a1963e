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
     * @param arguments {@code member} for the base archive, or {@code plug-ins} for the second one
     */
    public static void main(String[] arguments) {
        Logs.neverWait();
        int code =
                Main.guarded(
                        () -> {
                            providers = DcsProviders.find(Main.home());
                            if (arguments[0].equals("member")) {
                                TrainingRun.member(providers);
                            } else {
                                providers.loadAhead();
                                TrainingRun.etcdClient(providers);
                            }
                            return 0;
                        });
        Logs.drain();
        System.exit(code);
    }
}
