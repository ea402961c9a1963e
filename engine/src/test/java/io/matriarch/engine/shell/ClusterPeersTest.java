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
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which responses count as those of a member of this cluster. */
class ClusterPeersTest implements PeerPort {
    private String response;

    @Override
    public void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to) {
        to.accept(Optional.of(peerStatus(response).orElseThrow()));
    }

    @Override
    public void offerWal(
            Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
        to.accept(Optional.of("it does not respond"));
    }

    @Override
    public void plead(
            String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
        to.accept(Word.NONE);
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

        new ClusterPeers(this, new Scope("service", "demo"), "address"::equals)
                .probe(Member.named(asked), Duration.ZERO, it -> received.add(it.isPresent()));

        assertThat(received).containsExactly(counts);
    }

    private static Optional<PeerStatus> peerStatus(String body) {
        return new RestResponse(200, body)
                .as(StatusDocument.class)
                .flatMap(StatusDocument::peerStatus);
    }
}
