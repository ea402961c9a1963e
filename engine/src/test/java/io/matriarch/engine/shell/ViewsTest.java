package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whom a member remembers, to ask in the next race. */
class ViewsTest {
    private static final String API = "http://c:8008/patroni";
    private static final Duration LONG = Duration.ofMinutes(10);

    private final HeldLane lane = new HeldLane();
    private final HeldStore store = new HeldStore();
    private final Views views =
            new Views(lane, store, () -> Duration.ofSeconds(10), () -> {}, () -> true);

    private static Entry entry(EntryKind kind, String text) {
        return new Entry(kind, text, new Version("1"), Optional.empty());
    }

    private void read(Optional<String> recordOfC) {
        SortedMap<String, Entry> members = new TreeMap<>();
        recordOfC.ifPresent(text -> members.put("c", entry(EntryKind.MEMBER, text)));
        Map<EntryKind, Entry> led = Map.of(EntryKind.LEADER, entry(EntryKind.LEADER, "b"));
        views.refresh();
        store.answer(new StoreAnswer.Answered<>(new Snapshot(led, members, lane.nanos())));
    }

    private Optional<String> whereToAskC() {
        return views.withLeader().map(view -> view.members().get("c")).flatMap(Member::apiUrl);
    }

    @BeforeEach
    void meet() {
        read(Optional.of("{\"api_url\":\"" + API + "\"}"));
    }

    @Test
    void aBlankRecordMakesNobodyAStranger() {
        read(Optional.of(""));
        assertThat(whereToAskC()).contains(API);
    }

    @Test
    void norDoesALongOutageOfTheStore() {
        views.refresh();
        store.answer(new StoreAnswer.Failed<>(StoreAnswer.Kind.NOT_APPLIED, "refused"));
        lane.passed(LONG);
        read(Optional.empty());
        assertThat(whereToAskC()).contains(API);
    }

    @Test
    void aMemberThatStaysAwayFromAStoreThatAnswersIsForgotten() {
        lane.passed(LONG);
        read(Optional.empty());
        assertThat(whereToAskC()).isEmpty();
    }
}
