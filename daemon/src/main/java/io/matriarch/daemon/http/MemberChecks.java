package io.matriarch.daemon.http;

import io.matriarch.engine.model.AlteredSettings;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LoginRejection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Checks that need PostgreSQL, and change nothing. */
public interface MemberChecks {
    /** Why the local server would not start again. Blocks. */
    Optional<String> restartError();

    /** Logs in to the selected members. Blocks. */
    List<LoginRejection> rejectedLogins(Predicate<String> servers);

    /** Has all members log in to these. A member that does not respond in time is left out. */
    CompletionStage<List<LoginRejection>> rejectedLogins(ClusterView view, List<String> servers);

    /** What ALTER SYSTEM has set here; empty if PostgreSQL does not respond. Blocks. */
    Optional<AlteredSettings> alteredSettings();

    /** The same of each member that responds in time. */
    CompletionStage<Map<String, AlteredSettings>> alteredSettings(ClusterView view);

    /** Has the leader list the backups again. Completes within two seconds, even if that hangs. */
    CompletionStage<Void> refreshBackups();

    /** Advice that is not a problem, and so raises no alert. Does not block. */
    List<String> hints();
}
