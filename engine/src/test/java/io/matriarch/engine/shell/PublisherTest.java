package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** When the own record is told, and when it waits. */
class PublisherTest {
    private static final Duration LOOP = Duration.ofSeconds(10);

    private final HeldStore store = new HeldStore();
    private final Publisher publisher =
            new Publisher(new HeldLane(), store, () -> Duration.ofSeconds(10), me -> {}, me -> {});

    private static Member me(String state) {
        String text = "{\"role\":\"replica\",\"state\":\"" + state + "\"}";
        Entry entry = new Entry(EntryKind.MEMBER, text, new Version("1"), Optional.empty());
        Snapshot read = new Snapshot(Map.of(), new TreeMap<>(Map.of("a", entry)), 0);
        return ClusterCodec.view(read).members().get("a");
    }

    private void publish(String state) {
        publisher.publish(me(state), Optional.empty(), LOOP);
    }

    @Test
    void whatChangesWhileAnAnswerIsAwaitedIsToldAfterIt() {
        publish("running");
        publish("stopping");
        assertThat(store.pending()).isOne();
        applied();
        assertThat(store.pending()).as("without another call").isOne();
        publish("stopping");
        applied();
        assertThat(store.pending()).as("nothing new").isZero();
    }

    @Test
    void whatWasTakenBackMeanwhileIsNotTold() {
        publish("running");
        publish("stopping");
        publish("running");
        applied();
        assertThat(store.pending()).isZero();
    }

    @Test
    void whatChangedIsToldAlsoWhenTheRecordBeforeItWasNotTaken() {
        publish("running");
        publish("stopping");
        store.answer(new StoreAnswer.Failed<>(StoreAnswer.Kind.NOT_APPLIED, "silent"));
        assertThat(store.pending()).isOne();
    }

    private void applied() {
        store.answer(new StoreAnswer.Answered<>(new Outcome.Applied<>(Outcome.Done.DONE)));
    }

    /** Others would read "stopping" until the record runs out. */
    @Test
    void theLastStateIsToldAlthoughAnAnswerIsAwaited() {
        publish("stopping");
        publisher.publishLast(me("stopped"), Optional.empty());
        assertThat(store.pending()).isEqualTo(2);
        publisher.publishLast(me("stopped"), Optional.empty());
        assertThat(store.pending()).as("nothing new").isEqualTo(2);
    }
}
