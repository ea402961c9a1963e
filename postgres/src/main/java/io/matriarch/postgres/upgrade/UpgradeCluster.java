package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.procedure.ProcedureCluster;
import java.io.IOException;

/** What the steps of a major upgrade need from the DCS and the other members. All calls block. */
public interface UpgradeCluster extends ProcedureCluster {
    /** Fails unless that member accepts this member's upgrade requests. */
    void checkAccess(String member) throws IOException;

    /** The next part of that member's package; no bytes at its end. */
    byte[] download(String member, String upgradeId, long offset) throws IOException;
}
