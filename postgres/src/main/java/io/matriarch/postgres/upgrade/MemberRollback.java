package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.Installation;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps that return one member to the old version. Each of them can be repeated. */
final class MemberRollback {
    private static final Logger log = LoggerFactory.getLogger(MemberRollback.class);

    private final Supplier<Installation> installation;
    private final UpgradeDirectory directory;
    private final DirectorySwitch directories;
    private final HeldServer server;
    private final Cancellation cancellation;

    MemberRollback(
            Supplier<Installation> installation,
            UpgradeDirectory directory,
            DirectorySwitch directories,
            HeldServer server,
            Cancellation cancellation) {
        this.installation = installation;
        this.directory = directory;
        this.directories = directories;
        this.server = server;
        this.cancellation = cancellation;
    }

    /**
     * Makes sure that the new version does not run here, and puts the old data directory back if it
     * is still usable. It deletes no data.
     *
     * @param discardWrites whether the operator has agreed to lose what the new version has written
     */
    void revert(UpgradeState state, boolean discardWrites) throws IOException {
        Files.deleteIfExists(directory.reserveFile());
        if (state.phase().hasOldData()) {
            if (!state.phase().isRollback()) {
                directory.save(state.in(Phase.REVERTED));
            }
            server.completeShutdown(cancellation);
            restoreDirectories(state);
            return;
        }
        if (state.phase() != Phase.ABANDONED) {
            if (!discardWrites) {
                throw new IOException(
                        "the new version has been started, and may have accepted writes");
            }
            directory.save(state.in(Phase.ABANDONED));
        }
        server.stop(false, cancellation);
    }

    private void restoreDirectories(UpgradeState state) throws IOException {
        new UpgradeTools(installation, directory.path(), cancellation).endLeftovers();
        directories.deactivateNew();
        server.useBinaries(state.oldBinDir());
        directories.moveOldBack();
        directories.deleteNew(state.plan().to());
    }

    /** Makes this member the primary of the old version. */
    void restore(UpgradeState state) throws IOException {
        if (state.phase() != Phase.REVERTED && state.phase() != Phase.RESTORING) {
            throw MemberUpgrade.wrongPhase(state);
        }
        if (!state.plan().leader().equals(installation.get().memberName())
                && !state.hasAllOldData()) {
            throw new IOException("this standby may lack commits of the old version");
        }
        restoreDirectories(state);
        directory.save(state.in(Phase.RESTORING));
        runHook(state, Role.PRIMARY);
        server.becomePrimary(HeldServer.START_LIMIT, cancellation);
    }

    /** Returns the member to the HA loop. Data of the new version is deleted. */
    void rejoin(UpgradeState state) throws IOException {
        switch (state.phase()) {
            case RESTORING -> restoreDirectories(state);
            case REVERTED -> {
                restoreDirectories(state);
                runHook(state, Role.REPLICA);
            }
            case ABANDONED -> {
                server.stop(false, cancellation);
                directories.deleteOld(state.plan().from());
                server.deleteData(state.plan().oldSystemId()::equals);
                server.useBinaries(state.oldBinDir());
                runHook(state, Role.REPLICA);
            }
            default -> throw MemberUpgrade.wrongPhase(state);
        }
        server.awaitHaLoop();
        directory.remove();
    }

    /**
     * Returns this member to the new version, after the source of the rollback has been lost. A
     * member that has the data of the new version is released; any other needs a base backup.
     *
     * @param systemId that of the DCS
     */
    void giveUp(UpgradeState state, Optional<String> systemId) throws IOException {
        if (!state.phase().isRollback()) {
            return;
        }
        if (systemId.filter(id -> !id.equals(state.plan().oldSystemId())).isEmpty()) {
            throw new IOException("the cluster has already returned to the old version");
        }
        if (state.phase() == Phase.ABANDONED
                && ControlFile.head(installation.get())
                        .map(ControlFile.Head::systemId)
                        .equals(systemId)) {
            directories.deleteOld(state.plan().from());
            server.awaitHaLoop();
            directory.save(state.in(Phase.RELEASED));
        } else {
            directory.save(state.needingClone("a rollback was given up").in(Phase.STARTED));
        }
    }

    /** The hook may be why the upgrade failed, so its failure does not keep the cluster down. */
    private void runHook(UpgradeState state, Role role) throws IOException {
        if (server.isRunning()) {
            return;
        }
        server.configure();
        try {
            UpgradeHook.run(installation.get(), role, state.plan().from(), cancellation);
        } catch (IOException | IllegalArgumentException e) {
            log.error("{}; the rollback continues, so check the WAL archive", ErrorText.of(e));
        }
    }
}
