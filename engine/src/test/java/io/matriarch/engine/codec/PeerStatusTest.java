package io.matriarch.engine.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.PeerStatus;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerStatusTest {
    @ParameterizedTest
    @CsvSource({
        "status-primary,true,0,1",
        "status-replica,false,67500088,2",
        "status-standby-leader,false,67500632,2",
        "status-paused,false,67499936,2"
    })
    void anAnswerIsReadAsARaceNeedsIt(String file, boolean primary, long lsn, int timeline) {
        String text = ClusterCodecTest.golden(file + ".json");
        PeerStatus status = peerStatus(text).orElseThrow();
        assertThat(status.runningAsPrimary()).isEqualTo(primary);
        assertThat(status.lsn().bytes()).isEqualTo(lsn);
        assertThat(status.timeline()).isEqualTo(timeline);
        assertThat(status.watchdogFailed()).isFalse();
        assertThat(status.patroni()).isTrue();
        assertThat(Json.spaced(Json.object(text))).isEqualTo(text);
        assertThat(DocumentCodec.parse(StatusDocument.class, text).map(DocumentCodec::text))
                .contains(text);
    }

    @Test
    void aMemberOfMatriarchIsKnownByItsOwnPart() {
        String text = "{\"xlog\": {\"received_location\": 7}, \"matriarch\": {\"rule\": 839}}";
        assertThat(peerStatus(text).orElseThrow().patroni()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>", "[]", "{\"xlog\": 7}", "{\"xlog\": null}"})
    void withoutAWalPositionThereIsNoAnswer(String text) {
        assertThat(peerStatus(text)).isEmpty();
    }

    @Test
    void aMemberWhoseServerIsDownAnswersToo() {
        PeerStatus status =
                peerStatus("{\"state\": \"stopped\", \"role\": \"replica\"}").orElseThrow();
        assertThat(status.running()).isFalse();
        assertThat(status.runningAsPrimary()).isFalse();
        assertThat(status.lsn().isZero()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {"wal":{"replayed_location":5}}                          | false | 5 | false
                    {"xlog":{"received_location":7,"replayed_location":5}}   | false | 7 | false
                    {"role":"master","xlog":{"received_location":7}}         | true  | 0 | false
                    {"role":"replica","xlog":{"location":9}}                 | true  | 0 | false
                    {"xlog":{"location":0},"watchdog_failed":true}           | false | 0 | true
                    """)
    void oldAndOddAnswersAreUnderstood(String text, boolean primary, long lsn, boolean watchdog) {
        PeerStatus status = peerStatus(text).orElseThrow();
        assertThat(status.runningAsPrimary()).isEqualTo(primary);
        assertThat(status.lsn().bytes()).isEqualTo(lsn);
        assertThat(status.watchdogFailed()).isEqualTo(watchdog);
    }

    @ParameterizedTest
    @CsvFileSource(resources = "golden/odd-statuses.txt", delimiter = '|', quoteCharacter = '`')
    void fieldsOfAnOddTypeKeepTheirMeaning(String body, String expected) {
        assertThat(peerStatus(body).map(PeerStatusTest::summary).orElse("unknown"))
                .isEqualTo(expected);
    }

    private static String summary(PeerStatus it) {
        String state = it.runningAsPrimary() ? "primary" : it.running() ? "standby" : "stopped";
        return "%s %s %s %s"
                        .formatted(state, it.lsn().bytes(), it.replayed().bytes(), it.timeline())
                + (it.watchdogFailed() ? " watchdog" : "")
                + (it.patroni() ? "" : " matriarch")
                + (it.mayWrite() ? " writes" : "");
    }

    private static Optional<PeerStatus> peerStatus(String body) {
        return new RestResponse(200, body)
                .as(StatusDocument.class)
                .flatMap(StatusDocument::peerStatus);
    }
}
