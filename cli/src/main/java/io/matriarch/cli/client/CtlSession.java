package io.matriarch.cli.client;

import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Format;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.Optional;

/**
 * One cluster, opened for one command. The store is opened when it is first needed: what is only
 * read mostly comes from a member.
 */
public final class CtlSession implements AutoCloseable {
    /** The bound of one read or write: an operator who waits longer thinks that nothing happens. */
    public static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Where a member has said already that the store is silent. */
    private static final Duration LITTLE_PATIENCE = Duration.ofSeconds(2);

    /** Patroni's message, which therefore does not change. */
    private static final String NO_DCS_SECTION = "Can not find suitable configuration";

    private final String cluster;
    private final StoreOpener opener;
    private final MemberApi api;
    private final MemberSnapshots members;
    private Optional<OpenStore> opened = Optional.empty();

    /**
     * @param store a cluster's keys
     * @param closer ends the connection
     */
    public record OpenStore(ClusterStore store, Runnable closer) {}

    /** Opens the store, without waiting for it. */
    @FunctionalInterface
    public interface StoreOpener {
        /**
         * @param budget of each read and write
         */
        OpenStore open(Duration budget);
    }

    /**
     * @param cluster its name
     * @param api its members
     * @param members those whose addresses are known before the store was read
     */
    public CtlSession(String cluster, StoreOpener opener, MemberApi api, MemberSnapshots members) {
        this.cluster = cluster;
        this.opener = opener;
        this.api = api;
        this.members = members;
    }

    public String cluster() {
        return cluster;
    }

    public MemberApi api() {
        return api;
    }

    public ClusterStore store() {
        return store(PATIENCE);
    }

    private ClusterStore store(Duration budget) {
        if (opened.isEmpty()) {
            try {
                opened = Optional.of(opener.open(budget));
            } catch (ConfigException e) {
                // A file with ctl.members needs no DCS section, so the members' error is the cause.
                String failure =
                        members.failure()
                                .filter(text -> e.getMessage().startsWith(NO_DCS_SECTION))
                                .orElseThrow(() -> e);
                throw new CtlError(
                        "Could not read the cluster state from any member: "
                                + failure
                                + "; check ctl.members and the TLS settings in ctl, or add a DCS section",
                        e);
            }
        }
        return opened.get().store();
    }

    /** Read from the store, for commands that go on to write to it. */
    public ClusterPicture picture() {
        boolean first = opened.isEmpty();
        ClusterStore store = store();
        try {
            return new ClusterPicture(cluster, store.read());
        } catch (DcsException.NotApplied e) {
            if (!first) {
                throw e;
            }
            // The time went into loading the store's library, if this machine is busy.
            return new ClusterPicture(cluster, store.read());
        }
    }

    /**
     * As it is in the store at this moment, from where that is known soonest. The commands in the
     * dynamic configuration are masked if neither a member nor the DCS shows them to this client.
     */
    public ClusterPicture current() {
        return current(false);
    }

    /** Like {@link #current}, but fails instead of returning a masked configuration. */
    public ClusterPicture currentInFull() {
        return current(true);
    }

    private ClusterPicture current(boolean inFull) {
        Optional<MemberSnapshots.Told> told = members.ask().filter(MemberSnapshots.Told::isFresh);
        if (told.isEmpty()) {
            return picture();
        }
        if (!told.get().isMasked()) {
            return pictureOf(told.get());
        }
        try {
            return picture();
        } catch (CtlError | ConfigException | DcsException e) {
            if (inFull) {
                throw new CtlError(hiddenBy(told.get().address()), e);
            }
            return pictureOf(told.get());
        }
    }

    /** The error for a configuration that this member has masked. */
    static String hiddenBy(String member) {
        return "Could not read the whole dynamic configuration: "
                + member
                + " hides its commands from this client; check ctl.authentication and restapi.allowlist, or run matriarchctl on a member's host";
    }

    private ClusterPicture pictureOf(MemberSnapshots.Told told) {
        return new ClusterPicture(cluster, told.view());
    }

    /**
     * The same for people. While the store is silent it is what the members remember of it and say
     * about themselves.
     *
     * @param console is told where the picture comes from if it is not the store
     */
    public Look look(Console console) {
        Optional<MemberSnapshots.Told> told = members.ask();
        if (told.isEmpty() || told.get().isFresh()) {
            return new Look(
                    told.map(fresh -> new ClusterPicture(cluster, fresh.view()))
                            .orElseGet(this::picture),
                    Verdict.DONE);
        }
        try {
            return new Look(
                    new ClusterPicture(cluster, store(LITTLE_PATIENCE).read()), Verdict.DONE);
        } catch (DcsException e) {
            console.errorLine(told.get().sentence());
            return new Look(
                    new ClusterPicture(cluster, SilentStore.view(told.get().snapshot(), api)),
                    Verdict.UNKNOWN);
        }
    }

    /** The same; a program that reads the output would take an old picture for the truth. */
    public Look look(Console console, Format format) {
        if (format.isBox()) {
            return look(console);
        }
        Optional<MemberSnapshots.Told> told = members.ask().filter(MemberSnapshots.Told::isFresh);
        return new Look(told.map(this::pictureOf).orElseGet(this::picture), Verdict.DONE);
    }

    /**
     * What a command shows, and how sure that is.
     *
     * @param verdict unknown if the store did not confirm it
     */
    public record Look(ClusterPicture picture, Verdict verdict) {}

    @Override
    public void close() {
        opened.ifPresent(store -> store.closer().run());
    }
}
