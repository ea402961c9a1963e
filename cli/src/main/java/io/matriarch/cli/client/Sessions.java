package io.matriarch.cli.client;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.plugin.RaftAdministration;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Opens clusters as the configuration says. Opening does not wait for the store. */
public interface Sessions {
    /**
     * @param cluster empty for the one that the configuration names
     * @throws io.matriarch.cli.terminal.CtlError if no cluster is named or the configuration is
     *     unusable
     */
    CtlSession open(GlobalOptions options, Optional<String> cluster);

    /**
     * The store that a member of a cluster uses.
     *
     * @param cluster as in {@link #open}
     */
    StoreAccess store(GlobalOptions options, Optional<String> cluster);

    /**
     * The administration of embedded Raft.
     *
     * @param cluster as in {@link #open}
     * @throws RuntimeException with a message for the operator, if another DCS is configured
     */
    default RaftAdministration raft(GlobalOptions options, Optional<String> cluster) {
        throw new CtlError("This command requires embedded Raft");
    }

    /**
     * The configuration that is in use, if there is one.
     *
     * @throws io.matriarch.cli.terminal.CtlError if one is asked for that is not there
     */
    Optional<Path> file(GlobalOptions options);

    /** The cluster that the configuration names, if any. */
    List<String> configured(GlobalOptions options);

    /**
     * The members that the options or the configuration name, none of which is asked.
     *
     * @throws io.matriarch.cli.terminal.CtlError if there are none
     */
    List<RoutedMember> named(GlobalOptions options);

    /** How the members' REST API is called, with the effect of {@code --insecure}. */
    default CtlConfig ctl(GlobalOptions options, Optional<String> cluster) {
        Optional<String> none = Optional.empty();
        return new CtlConfig(options.insecure(), none, none, none, none, none, none);
    }

    /** The superuser of a member's file. Empty if the configuration has no password for it. */
    default Optional<Credentials> superuser(GlobalOptions options, Optional<String> cluster) {
        return Optional.empty();
    }
}
