package io.matriarch.postgres;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.FormerMembers;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StateFilePort;
import io.matriarch.postgres.os.Lanes;
import io.matriarch.postgres.replication.ConfirmedWalCheck;
import io.matriarch.postgres.server.FailsafeNotes;
import io.matriarch.postgres.server.FormerMembersFile;
import io.matriarch.postgres.server.TermFile;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Writes the state files on threads that a slow disk may block. */
record LocalStateFiles(
        Lanes lanes,
        Scheduler scheduler,
        TermFile termFile,
        ConfirmedWalCheck confirmedWal,
        FormerMembersFile formerMembersFile,
        LocalProcedures procedures,
        FailsafeNotes failsafe)
        implements StateFilePort {

    @Override
    public String memberId() {
        return termFile.memberId();
    }

    @Override
    public void expectWal(Optional<Lsn> position) {
        confirmedWal.expect(position);
    }

    @Override
    public void saveTerm(Term term, Runnable done) {
        lanes.terms()
                .execute(
                        () -> {
                            try {
                                termFile.save(term);
                                formerMembersFile.save(term);
                            } finally {
                                scheduler.execute(done);
                            }
                        });
    }

    @Override
    public Optional<Term> inheritedTerm() {
        return termFile.inherited();
    }

    @Override
    public FormerMembers formerMembers() {
        return formerMembersFile.current().withBackups(procedures.objectionToBootstrap());
    }

    @Override
    public void noteAgreement(Agreement agreement, Consumer<Boolean> done) {
        failsafe.agree(agreement, noted -> scheduler.execute(() -> done.accept(noted)));
    }

    @Override
    public Optional<Agreement> inheritedAgreement() {
        return failsafe.agreed();
    }

    @Override
    public void noteFailsafe(Map<String, String> members, Consumer<Boolean> done) {
        failsafe.keep(members, noted -> scheduler.execute(() -> done.accept(noted)));
    }

    @Override
    public Map<String, String> inheritedFailsafe() {
        return failsafe.named();
    }
}
