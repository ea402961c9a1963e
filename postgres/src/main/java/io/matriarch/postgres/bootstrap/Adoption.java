package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.model.Role;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.DebianCluster;
import io.matriarch.postgres.conf.ForeignConfig;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerLifecycle;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What has to be done once to a server that somebody set up without us, before it is the first
 * primary of a cluster: the accounts that the members use must be there, and the configuration must
 * be found. Nothing is changed before all of it is known to be possible. One that runs goes on.
 */
public final class Adoption {
    private static final Logger log = LoggerFactory.getLogger(Adoption.class);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ServerLifecycle lifecycle;
    private final DcsCache dcs;
    private final ConfigFiles files;
    private final Starter starter;
    private final Reloader reloader;
    private final OutsideServer outside;
    private final Accounts accounts;
    private boolean warned;

    public Adoption(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ServerLifecycle lifecycle,
            DcsCache dcs,
            ConfigFiles files,
            Starter starter,
            Reloader reloader,
            OutsideServer outside) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.dcs = dcs;
        this.files = files;
        this.starter = starter;
        this.reloader = reloader;
        this.outside = outside;
        this.accounts = new Accounts(installation, tracker, files);
    }

    /**
     * Does nothing to a directory that a member has run before.
     *
     * @return why the server cannot be taken over, with the way out
     */
    public Optional<String> adopt(Cancellation cancellation) throws IOException {
        boolean runs = outside.runs();
        if (files.existing().isManaged()) {
            warnOfRival();
            return Optional.empty();
        }
        if (!runs && tracker.postmaster().isPresent()) {
            return Optional.empty();
        }
        if (runs) {
            log.info(
                    "found PostgreSQL running in {}; taking it over without a restart",
                    installation.get().dataPath());
        }
        Path configuration =
                files.existing().foreign().map(ForeignConfig::main).orElseGet(files::configured);
        Optional<String> objection = objection(runs, configuration);
        if (objection.isEmpty()) {
            installation.get().directory().removeLostAndFound();
            objection =
                    runs
                            ? new RunningAccounts(installation, files).make()
                            : accounts(configuration, cancellation);
        }
        if (objection.isEmpty() && runs) {
            outside.setAdopting(true);
            try {
                join();
            } finally {
                outside.setAdopting(false);
            }
        }
        return objection;
    }

    private Optional<String> objection(boolean runs, Path configuration) throws IOException {
        Optional<String> refusal = runs ? Optional.empty() : starter.refusal();
        return refusal.isPresent() ? refusal : rival(configuration);
    }

    /** Who else starts this server, whether or not it is run from the package's configuration. */
    private Optional<String> rival(Path configuration) throws IOException {
        Optional<String> beside = new ForeignConfig(configuration).objection();
        Optional<ForeignConfig> packaged = packaged();
        return beside.isPresent() || packaged.isEmpty() ? beside : packaged.get().objection();
    }

    private Optional<ForeignConfig> packaged() throws IOException {
        return ForeignConfig.packaged(installation.get().dataPath(), ForeignConfig.ETC);
    }

    /** A member runs on, but its machine may have been set up again since it was taken over. */
    private void warnOfRival() {
        if (!warned) {
            warned = true;
            try {
                rival(files.main()).ifPresent(log::warn);
                for (DebianCluster old :
                        DebianCluster.endangering(
                                installation.get().dataPath(),
                                installation.get().directory().major())) {
                    log.warn("{}; {}", old.danger(), old.remedy(installation.get().config()));
                }
            } catch (IOException e) {
                log.warn(
                        "could not check whether the PostgreSQL package starts this server at boot:"
                                + " {}",
                        ErrorText.of(e));
            }
        }
    }

    /**
     * Before an empty directory is filled: a package that was to run a server there must not do so
     * at boot. Nobody has any data yet that it could concern.
     *
     * @return why nothing may be put there, with the way out
     */
    public Optional<String> claim() {
        try {
            Optional<ForeignConfig> packaged = packaged();
            Optional<String> objection =
                    packaged.isPresent() ? packaged.get().objection() : Optional.empty();
            if (objection.isPresent()) {
                try {
                    packaged.get().startByHand();
                } catch (IOException e) {
                    log.debug("could not change start.conf", e);
                    return objection;
                }
                log.info(
                        "disabled the package's automatic start of {}: set start.conf next to {} to"
                                + " \"manual\"",
                        installation.get().dataPath(),
                        packaged.get().main());
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    "could not check whether the PostgreSQL package starts this server at boot: "
                            + ErrorText.of(e));
        }
    }

    /**
     * Whoever is to follow another member gets the accounts from there, and would leave its
     * timeline by writing them. A copy that was never started has to be recovered by its first
     * start.
     */
    private Optional<String> accounts(Path configuration, Cancellation cancellation)
            throws IOException {
        DataDirectory directory = installation.get().directory();
        boolean ledBefore = dcs.view().filter(view -> view.timeline() > 0).isPresent();
        return ledBefore || directory.recoveryConfigured() || directory.restoredCopy()
                ? Optional.empty()
                : accounts.make(Accounts.Existing.KEPT, configuration, cancellation);
    }

    /** The server goes on as it is; what it reads anew counts at once. */
    private void join() throws IOException {
        lifecycle.report(ServerLifecycle.Event.PRIMARY_READY);
        files.write(Role.PRIMARY, Recovery.NONE);
        files.paths().saveBackups();
        reloader.reload();
        log.info("took over the running PostgreSQL server");
        Optional<Path> read = files.paths().readInstead();
        if (read.isPresent()) {
            log.warn(
                    "PostgreSQL uses {} until it is restarted, so the cluster's parameters and"
                            + " pg_hba rules are not in effect yet; at a convenient time, run:"
                            + " matriarchctl restart {} {}",
                    read.get(),
                    installation.get().setup().scope(),
                    installation.get().memberName());
        }
    }
}
