package io.matriarch.daemon;

import io.matriarch.engine.plugin.DcsProviders;

/**
 * Loads what the plug-ins of the stores need, without opening one: the launcher has Java keep it in
 * an archive, so that a start, and the first switchover of a life, need not read it from the jars.
 * Nothing of the operator's is read, and nobody is called.
 */
final class Warmup {
    /** Kept until the archive is written: classes go with their loaders. */
    private static DcsProviders providers;

    private Warmup() {}

    /** Ends with 0 if the classes are worth keeping. */
    public static void main(String[] arguments) {
        providers = DcsProviders.find(Main.home());
        providers.loadAhead();
        System.exit(0);
    }
}
