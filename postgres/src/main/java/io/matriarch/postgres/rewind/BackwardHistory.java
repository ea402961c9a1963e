package io.matriarch.postgres.rewind;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.wal.WalDirectory.Timeline;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes a history whose switchpoints run backwards. Its writer was promoted before it had
 * reached a timeline that it lists. Recovery and pg_rewind both rely on the false switchpoint, so
 * neither can take a server across that promotion.
 */
final class BackwardHistory {
    private BackwardHistory() {}

    /** The timeline of such a promotion, if it is in the history of only one of the two. */
    static Optional<Integer> between(Timeline one, Timeline other) {
        return missingIn(other, one).or(() -> missingIn(one, other));
    }

    private static Optional<Integer> missingIn(Timeline other, Timeline suspect) {
        List<HistoryLine> lines = suspect.history();
        Lsn highest = Lsn.ZERO;
        for (int i = 0; i < lines.size(); i++) {
            Lsn begin = lines.get(i).switchedAt();
            int promoted = child(suspect, i);
            if (highest.after(begin) && !has(other, promoted, begin)) {
                return Optional.of(promoted);
            }
            highest = highest.max(begin);
        }
        return Optional.empty();
    }

    private static boolean has(Timeline timeline, int number, Lsn begin) {
        for (int i = 0; i < timeline.history().size(); i++) {
            if (child(timeline, i) == number) {
                return timeline.history().get(i).switchedAt().equals(begin);
            }
        }
        return false;
    }

    /** The timeline that begins at the switchpoint in this line. */
    private static int child(Timeline timeline, int line) {
        return line + 1 < timeline.history().size()
                ? timeline.history().get(line + 1).timeline()
                : timeline.number();
    }
}
