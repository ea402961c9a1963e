package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.DryRunDocument;
import io.matriarch.engine.api.ExplanationDocument;
import io.matriarch.engine.api.JournalDocument;
import io.matriarch.engine.api.LoginCheckDocument;
import io.matriarch.engine.api.PoolersDocument;
import io.matriarch.engine.api.ProblemsDocument;
import io.matriarch.engine.api.RestartCheckDocument;
import io.matriarch.engine.api.SettingsCheckDocument;
import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.api.StepDocuments;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.UpgradeFindings;
import io.matriarch.engine.procedure.MemberProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients read what the server writes, and what other releases add, omit or change. */
class DocumentReadingTest {
    private static final List<?> ODD_VALUES =
            (List<?>)
                    Json.value(
                            "[null, true, -1, 0.5, 99999999999999999999, \"\", \"x\", [null, 1, {}], {\"a\": null}]");

    /** The record, a response, and the fields without which it is another document. */
    static Stream<Arguments> documents() throws IOException {
        return Stream.of(
                arguments(StatusDocument.class, recorded("status-primary"), ""),
                arguments(StatusDocument.class, recorded("status-synchronous-on"), ""),
                arguments(StatusDocument.class, recorded("status-cloning"), ""),
                arguments(ExplanationDocument.class, recorded("explain-full"), "told_by"),
                arguments(ExplanationDocument.class, recorded("explain-minimal"), "told_by"),
                arguments(DryRunDocument.class, recorded("dry-run-full"), "possible"),
                arguments(ProblemsDocument.class, recorded("problems-full"), "problems"),
                arguments(JournalDocument.class, recorded("journal-full"), "changes"),
                arguments(SnapshotDocument.class, recorded("snapshot"), "path fresh age entries"),
                arguments(RestartCheckDocument.class, recorded("restart-check"), ""),
                sample(
                        LoginCheckDocument.class,
                        "{'rejections': [{'client': 'a', 'server': 'b', 'role': 'rewind', 'error': 'e'}]}",
                        ""),
                sample(SettingsCheckDocument.class, "{'alter_system': {'a': ''}}", "alter_system"),
                sample(
                        PoolersDocument.class,
                        "{'poolers': [{'address': 'a:1', 'state': 'paused', 'error': 'e', 'warning': 'w'}]}",
                        "poolers"),
                sample(
                        MemberProgress.class,
                        "{'state': {'a': null}, 'revision': 'r', 'running': 's', 'failure': '', 'activity': 1, 'warnings': ['w']}",
                        "state activity warnings"),
                sample(
                        UpgradeFindings.class,
                        "{'from': 15, 'to': 17, 'checksums': false, 'obstacles': [], 'notes': ['n'], 'awaited_slots': ['s']}",
                        "obstacles notes awaited_slots"),
                sample(StepDocuments.RestoreCheck.class, "{'source': 's', 'notes': []}", "source"),
                sample(StepDocuments.Effects.class, "{'notes': ['n']}", ""),
                sample(
                        StepDocuments.Archived.class,
                        "{'position': '0/1', 'timeline': 2}",
                        "position timeline"),
                sample(StepDocuments.Comparison.class, "{'missing': 'm'}", ""),
                sample(StepDocuments.Commits.class, "{'summary': 's'}", "summary"),
                sample(StepDocuments.PackagePart.class, "{'data': ''}", "data"),
                sample(StepDocuments.Ignored.class, "{}", ""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("documents")
    void knownFieldsAreKeptAndUnknownOnesIgnored(
            Class<? extends Record> type, String body, String required) {
        Map<String, Object> json = Json.object(body);
        json.put("of_a_later_release", ODD_VALUES);
        assertThat(read(type, json).map(DocumentCodec::text)).contains(body);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("documents")
    void anyOtherFieldMayBeMissingOrOdd(
            Class<? extends Record> type, String body, String required) {
        Map<String, Object> json = Json.object(body);
        damageEachField(
                json,
                List.of(required.split(" ")),
                () -> assertThat(read(type, json)).as("%s", json).isPresent());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("documents")
    void theResponseToAnUnknownRouteIsNotMistaken(
            Class<? extends Record> type, String body, String required) throws IOException {
        assertThat(new RestResponse(200, recorded("status-primary")).as(type).isPresent())
                .isEqualTo(required.isEmpty());
        for (String other : List.of("", "<html>", "[]", body.substring(0, body.length() - 1))) {
            assertThat(new RestResponse(200, other).as(type)).isEmpty();
        }
    }

    @SuppressWarnings("unchecked")
    private static void damageEachField(Object json, List<String> except, Runnable check) {
        if (json instanceof List<?> items) {
            items.forEach(item -> damageEachField(item, List.of(), check));
        } else if (json instanceof Map) {
            Map<String, Object> object = (Map<String, Object>) json;
            for (String key : List.copyOf(object.keySet())) {
                damageEachField(object.get(key), List.of(), check);
                if (!except.contains(key)) {
                    Object original = object.remove(key);
                    check.run();
                    for (Object odd : ODD_VALUES) {
                        object.put(key, odd);
                        check.run();
                    }
                    object.put(key, original);
                }
            }
        }
    }

    private static Optional<? extends Record> read(Class<? extends Record> type, Object json) {
        return new RestResponse(200, Json.compact(json)).as(type);
    }

    private static Arguments sample(Class<?> type, String body, String required) {
        return arguments(type, body.replace('\'', '"'), required);
    }

    private static String recorded(String name) throws IOException {
        String response =
                Files.readString(Path.of("src/test/resources/wire-format", name + ".txt"));
        return response.substring(response.indexOf('{')).strip();
    }
}
