package io.matriarch.postgres.upgrade;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Collects the results of the {@link UpgradeCheck}. */
final class CheckReport {
    final List<String> obstacles = new ArrayList<>();
    final List<String> notes = new ArrayList<>();

    /** A failure is an obstacle, and does not keep the other checks from running. */
    boolean passes(String subject, UpgradeServer.Work check) {
        try {
            check.run();
            return true;
        } catch (IOException | SQLException e) {
            obstacles.add(subject + ErrorText.of(e));
            return false;
        }
    }
}
