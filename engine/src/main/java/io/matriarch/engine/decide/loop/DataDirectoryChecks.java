package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.LocalState.DataDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The rules for a data directory that is lost, or is not the one that the lease stands for. */
final class DataDirectoryChecks {

    /** A read of pg_control can fail for a moment although the data is intact. */
    private static final Duration SYSTEM_ID_GRACE = Duration.ofSeconds(5);

    // spotless:off
    static final List<Rule> RULES = List.of(
        rule(399, "Another member with the same name holds the lease: wait until it expires",
            Situation::isLeaseOfNamesake, DataDirectoryChecks::awaitNamesake),
        rule(400, "The data directory of a running primary is gone, or has had no valid system identifier for 5 s: stop PostgreSQL immediately",
            s -> s.mayTakeWrites() && (!directory(s, DataDirectory.PRESENT) || hasLostData(s)),
            DataDirectoryChecks::fence).unlessInMaintenance(),
        rule(401, "The leader's data directory is not accessible: release the lease",
            s -> directory(s, DataDirectory.UNREADABLE) && s.named(),
            s -> say(s, "releasing the leader key because the data directory is not accessible").then(release(s))
                .onSuccess("released leader key voluntarily as data dir not accessible and currently leader")),
        rule(402, "The data directory is not accessible: wait",
            s -> directory(s, DataDirectory.UNREADABLE),
            s -> say(s, "data directory is not accessible: " + s.local().problem())));
    // spotless:on

    private DataDirectoryChecks() {}

    /** The directory has files, but no database. An action may still be creating one. */
    static boolean lacksSystemId(Situation s) {
        return directory(s, DataDirectory.PRESENT)
                && s.local().systemId().isEmpty()
                && s.action().isEmpty();
    }

    static boolean hasLostData(Situation s) {
        OptionalLong since = s.memory().grace().noSystemIdSince();
        return since.isPresent() && !s.isWithin(since, SYSTEM_ID_GRACE);
    }

    /** A lease that this daemon has not renewed cannot be released, so it is renewed first. */
    static Effect release(Situation s) {
        return s.leading() ? new Effect.Release(Optional.empty()) : new Effect.Renew();
    }

    private static boolean directory(Situation s, DataDirectory kind) {
        return s.local().dataDirectory() == kind;
    }

    private static Move awaitNamesake(Situation s) {
        return say(
                s,
                "the leader key belongs to another member named "
                        + s.me().name()
                        + s.cluster()
                                .leaderMember()
                                .flatMap(Member::apiUrl)
                                .map(url -> " at " + url)
                                .orElse("")
                        + "; waiting until it expires. Give each member a unique name");
    }

    private static Move fence(Situation s) {
        String state = hasLostData(s) ? "has no valid system identifier" : "is gone";
        return say(s, "stopping PostgreSQL because its data directory " + state).fenceNow();
    }
}
