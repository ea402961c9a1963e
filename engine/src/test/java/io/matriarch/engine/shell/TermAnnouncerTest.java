package io.matriarch.engine.shell;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.SampleTerms.term;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.StateFilePort;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TermAnnouncerTest {
    private static final Term FIRST = term(1, "a");
    private static final Term SECOND = FIRST.numbered(1, 1);

    private final Deque<Runnable> saves = new ArrayDeque<>();
    private final List<Term> announced = new ArrayList<>();
    private final TermAnnouncer announcer = new TermAnnouncer(slowDisk(), announced::add);

    /** Keeps the callback of each saveTerm, so that the test decides when the write ends. */
    private StateFilePort slowDisk() {
        return (StateFilePort)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {StateFilePort.class},
                        (proxy, method, args) -> saves.add((Runnable) args[1]));
    }

    private void publish(Term term) {
        announcer.published(member().key("a", "a", "id-a", Optional.of(term)).now().member("a"));
    }

    @Test
    void aSavedTermIsAnnouncedWhenItIsPublished() {
        announcer.save(FIRST);
        saves.remove().run();
        assertThat(announced).isEmpty();

        publish(FIRST);
        publish(FIRST);
        assertThat(announced).containsExactly(FIRST);
    }

    @Test
    void aPublishedTermIsAnnouncedWhenItIsSaved() {
        announcer.save(FIRST);
        announcer.save(FIRST);
        publish(FIRST);
        assertThat(announced).isEmpty();
        assertThat(saves).hasSize(1);

        saves.remove().run();
        assertThat(announced).containsExactly(FIRST);
    }

    @Test
    void savingAnOlderRevisionDoesNotAnnounceTheNewerOne() {
        announcer.save(FIRST);
        announcer.save(SECOND);
        publish(SECOND);
        saves.remove().run();
        assertThat(announced).isEmpty();

        saves.remove().run();
        assertThat(announced).containsExactly(SECOND);
    }
}
