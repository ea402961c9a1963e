package io.matriarch.postgres.server;

import java.util.function.Supplier;

/**
 * The daemon's own files that several actions have to keep up to date.
 *
 * @param agreement the failsafe acknowledgement, which must be restored before new data is used
 */
public record MemberFiles(
        TermFile termFile,
        MemberNote agreement,
        UnfinishedCopy unfinished,
        WalFetchState walFetch,
        PasswordFiles passwords) {
    /** Reads what an earlier daemon has left. */
    public static MemberFiles open(
            Supplier<Installation> installation, PostmasterTracker tracker, DcsCache dcs) {
        return new MemberFiles(
                new TermFile(installation),
                new MemberNote(installation, FailsafeNotes.AGREEMENT),
                new UnfinishedCopy(installation, tracker, dcs),
                new WalFetchState(installation),
                new PasswordFiles(installation));
    }
}
