package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.spi.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which responses count as those of a member of this cluster. */
class ClusterPeersTest implements PeerPort {
    private final ClusterPeers peers =
            new ClusterPeers(this, new Scope("service", "demo"), "address"::equals);

    /** Empty text if the member does not respond. */
    private String response = "";

    private boolean identified;
    private FailsafeQuestion sent;

    @Override
    public void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to) {
        to.accept(
                Optional.of(response)
                        .filter(it -> !it.isEmpty())
                        .map(it -> peerStatus(it).orElseThrow()));
    }

    @Override
    public void offerWal(
            Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
        to.accept(Optional.of("it does not respond"));
    }

    @Override
    public void plead(
            String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
        sent = question;
        to.accept(new Word(true, "", Optional.empty(), identified));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the member, b, b, demo, /service/demo, true",
        "a response without these fields, b, '', '', '', true",
        "another member at its address, b, c, demo, /service/demo, false",
        "another scope, b, b, test, '', false",
        "another namespace, b, b, demo, /rescue/demo, false",
        "any member at a configured address, address, c, demo, /service/demo, true"
    })
    void onlyAMismatchDropsAResponse(
            String why, String asked, String name, String scope, String path, boolean counts) {
        response =
                """
                {"state": "stopped", "patroni": {"name": "%s", "scope": "%s"},
                 "matriarch": {"election": {"id": "1", "path": "%s"}}}
                """
                        .formatted(name, scope, path);
        List<Boolean> received = new ArrayList<>();

        peers.probe(Member.named(asked), Duration.ZERO, it -> received.add(it.isPresent()));

        assertThat(received).containsExactly(counts);
    }

    @ParameterizedTest
    @CsvSource({"b, demo, true", "c, demo, false", "b, test, false"})
    void anAnonymousAcknowledgementNeedsTheStatusOfThatMember(
            String name, String scope, boolean counts) {
        response = patroni(name, scope);

        assertThat(acknowledgementOfB().agreed()).isEqualTo(counts);
    }

    @Test
    void withoutAStatusTheLastOneCounts() {
        assertThat(acknowledgementOfB().agreed()).isTrue();

        response = patroni("b", "test");
        acknowledgementOfB();
        response = "";
        assertThat(acknowledgementOfB().objection())
                .isEqualTo("has an address that belongs to cluster \"test\"");

        response = patroni("b", "demo");
        assertThat(acknowledgementOfB().agreed()).isTrue();
    }

    @Test
    void anAcknowledgementThatNamesTheMemberNeedsNoStatus() {
        identified = true;
        response = patroni("c", "test");

        assertThat(acknowledgementOfB().agreed()).isTrue();
        assertThat(sent.recipient()).contains("/service/demo/b");
    }

    private Word acknowledgementOfB() {
        List<Word> received = new ArrayList<>();
        FailsafeQuestion question =
                new FailsafeQuestion("a", "", "", Map.of(), Optional.empty()).forMember("b");
        peers.plead("http://b:8008/patroni", question, Duration.ZERO, received::add);
        assertThat(received).hasSize(1);
        return received.getFirst();
    }

    private static String patroni(String name, String scope) {
        return "{\"state\": \"stopped\", \"patroni\": {\"name\": \"%s\", \"scope\": \"%s\"}}"
                .formatted(name, scope);
    }

    private static Optional<PeerStatus> peerStatus(String body) {
        return new RestResponse(200, body)
                .as(StatusDocument.class)
                .flatMap(StatusDocument::peerStatus);
    }
}
