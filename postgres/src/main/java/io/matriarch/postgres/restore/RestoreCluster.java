package io.matriarch.postgres.restore;

import io.matriarch.engine.api.StepDocuments.Archived;
import io.matriarch.engine.restore.RestoredEnd;
import io.matriarch.postgres.procedure.ProcedureCluster;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** What the steps of a restore need from the DCS and the other members. All calls block. */
public interface RestoreCluster extends ProcedureCluster {
    /** Calls {@link MemberRestore#archiveWal} on that member. */
    Archived archiveWal(String leader) throws IOException;

    /** Calls {@link MemberRestore#compare} on that member. */
    Optional<String> compare(String member, RestoredEnd restored) throws IOException;

    /** The role in {@code poolers.username}. */
    Optional<String> poolerRole();

    /** {@code bootstrap.dcs} in this member's file. */
    Map<String, Object> bootstrapSettings();

    /** Replaces the settings in the DCS, and waits until the HA loop has read them. */
    void replaceSettings(Map<String, Object> settings) throws IOException;
}
