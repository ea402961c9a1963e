package io.matriarch.postgres;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.FormerMembers;
import io.matriarch.engine.port.StateFilePort;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Writes the state files on threads that a slow disk may block. */
record LocalStateFiles(PostgresWiring parts) implements StateFilePort {

    @Override
    public String memberId() {
        return parts.memberFiles.termFile().memberId();
    }

    @Override
    public void expectWal(Optional<Lsn> position) {
        parts.confirmedWal.expect(position);
    }

    @Override
    public void saveTerm(Term term, Runnable done) {
        parts.lanes
                .terms()
                .execute(
                        () -> {
                            try {
                                parts.memberFiles.termFile().save(term);
                                parts.formerMembers.save(term);
                            } finally {
                                parts.scheduler.execute(done);
                            }
                        });
    }

    @Override
    public Optional<Term> inheritedTerm() {
        return parts.memberFiles.termFile().inherited();
    }

    @Override
    public FormerMembers formerMembers() {
        return parts.formerMembers.current().withBackups(parts.procedures.objectionToBootstrap());
    }

    @Override
    public void noteAgreement(Agreement agreement, Consumer<Boolean> done) {
        parts.failsafe.agree(agreement, noted -> parts.scheduler.execute(() -> done.accept(noted)));
    }

    @Override
    public Optional<Agreement> inheritedAgreement() {
        return parts.failsafe.agreed();
    }

    @Override
    public void noteFailsafe(Map<String, String> members, Consumer<Boolean> done) {
        parts.failsafe.keep(members, noted -> parts.scheduler.execute(() -> done.accept(noted)));
    }

    @Override
    public Map<String, String> inheritedFailsafe() {
        return parts.failsafe.named();
    }

    @Override
    public Map<String, Object> rememberedConfiguration() {
        return parts.remembered;
    }
}
