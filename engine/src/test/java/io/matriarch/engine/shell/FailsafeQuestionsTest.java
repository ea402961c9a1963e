package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.decide.lease.LeaseEvent;
import io.matriarch.engine.decide.lease.LeaseStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.StateFilePort;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Whom a leader asks that has lost the store. */
class FailsafeQuestionsTest {
    private final HeldLane lane = new HeldLane();
    private final HeldStore store = new HeldStore();
    private final Listeners peers = new Listeners();
    private final FailsafeKey key =
            new FailsafeKey(
                    lane,
                    portWithDefaults(),
                    ConfigurationTest.start(
                            ConfigurationTest.local(""), Map.of("failsafe_mode", true), store),
                    () -> {});
    private final FailsafeQuestions questions =
            new FailsafeQuestions(lane, peers, key, new Leading());

    private static Entry entry(EntryKind kind, String text) {
        return new Entry(kind, text, new Version("1"), Optional.empty());
    }

    private static String url(String name) {
        return "http://" + name + ":8008/patroni";
    }

    /** All three members have a record; the key names some of them. */
    private ClusterView view(String... named) {
        Map<String, String> urls = new TreeMap<>();
        for (String name : named) {
            urls.put(name, url(name));
        }
        TreeMap<String, Entry> members = new TreeMap<>();
        for (String name : List.of("a", "b", "c")) {
            String record = "{\"api_url\":\"" + url(name) + "\"}";
            members.put(name, entry(EntryKind.MEMBER, record));
        }
        String text = ClusterCodec.failsafe(urls).text();
        return ClusterCodec.view(
                new Snapshot(
                        Map.of(EntryKind.FAILSAFE, entry(EntryKind.FAILSAFE, text)),
                        members,
                        lane.nanos()));
    }

    /** It was not asked what it has, and may have led since. */
    @Test
    void aFormerLeaderDoesNotReturnWhileTheKeyMayNameOneMoreThanItHasRead() {
        key.see(view("a", "b"), true);
        assertThat(key.update(Duration.ofSeconds(10))).as("names c").isPresent();
        questions.askAgain();
        assertThat(peers.asked).isEmpty();
        lane.passed(Duration.ofSeconds(30));
        key.see(view("a", "b", "c"), true);
        questions.askAgain();
        assertThat(peers.asked).containsExactlyInAnyOrder(url("b"), url("c"));
    }

    private static final class Leading implements FailsafeQuestions.Leader {
        @Override
        public LeaseStatus status() {
            return LeaseStatus.none(HeldStore.TTL);
        }

        @Override
        public void send(LeaseEvent event) {
            throw new AssertionError("no member has responded");
        }

        @Override
        public boolean needsOthers() {
            return true;
        }

        @Override
        public FailsafeQuestion question() {
            return new FailsafeQuestion(
                    "a", "", url("a"), Map.of(), Optional.of(Duration.ofSeconds(20)));
        }

        @Override
        public void told(String member, Lsn position) {}
    }

    /** They hear each question, and say nothing. */
    private static final class Listeners implements PeerPort {
        private final List<String> asked = new ArrayList<>();

        @Override
        public void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to) {}

        @Override
        public void offerWal(
                Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
            to.accept(Optional.of("it does not respond"));
        }

        @Override
        public void plead(
                String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
            asked.add(apiUrl);
        }
    }

    /** The key uses only the port's default methods. Any other call fails the test. */
    private static StateFilePort portWithDefaults() {
        Class<?>[] types = {StateFilePort.class};
        return (StateFilePort)
                Proxy.newProxyInstance(
                        StateFilePort.class.getClassLoader(),
                        types,
                        InvocationHandler::invokeDefault);
    }
}
