package io.matriarch.postgres;

import io.matriarch.engine.port.ActionResult;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.restore.RestoreDirectory;
import io.matriarch.postgres.upgrade.UpgradeDirectory;
import java.time.Duration;
import java.util.Optional;

/** Whether an upgrade or a restore keeps the HA loop from acting on PostgreSQL. Reads no disk. */
record ProcedureHold(UpgradeDirectory upgrade, RestoreDirectory restore) {

    boolean isHeld() {
        return upgrade.isHeld() || restore.isHeld();
    }

    /** Says which procedure holds the member, and how to end that. */
    Optional<String> reason() {
        if (upgrade.isHeld()) {
            return Optional.of(
                    "a major upgrade is in progress on this member; finish it or roll it back with matriarchctl upgrade");
        }
        return Optional.of(
                        "a restore is in progress on this member; finish it or roll it back with matriarchctl restore")
                .filter(any -> restore.isHeld());
    }

    /** The wait keeps the HA loop from requesting the action again in a busy loop. */
    ActionResult refuse(Cancellation cancellation) {
        ActionResult refusal =
                reason().<ActionResult>map(ActionResult.Failed::new)
                        .orElseGet(ActionResult.Cancelled::new);
        cancellation.pause(Duration.ofSeconds(1));
        return refusal;
    }
}
