package io.matriarch.engine.shell;

import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.StateFilePort;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Saves each new term on disk, and reports when a term has been both saved and published. A leader
 * waits for that before it is promoted, and before it changes {@code synchronous_standby_names}. A
 * failed attempt counts too: it has been logged, and waiting longer would block commits.
 */
final class TermAnnouncer {
    private final StateFilePort postgres;
    private final Consumer<Term> announced;
    private Optional<Term> saving = Optional.empty();
    private Optional<Term> saved = Optional.empty();
    private Optional<Term> published = Optional.empty();

    TermAnnouncer(StateFilePort postgres, Consumer<Term> announced) {
        this.postgres = postgres;
        this.announced = announced;
    }

    /** Call after each decision with the newest term. */
    void save(Term term) {
        if (!saving.equals(Optional.of(term))) {
            saving = Optional.of(term);
            postgres.saveTerm(
                    term,
                    () -> {
                        saved = Optional.of(term);
                        report();
                    });
        }
    }

    /** An attempt to write the member key has ended. */
    void published(Member key) {
        if (!published.equals(key.term())) {
            published = key.term();
            report();
        }
    }

    private void report() {
        saved.filter(term -> published.equals(saved)).ifPresent(announced);
    }
}
