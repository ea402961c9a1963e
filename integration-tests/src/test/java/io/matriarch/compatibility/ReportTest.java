package io.matriarch.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A comparison that sees no difference would make a good page. */
class ReportTest {
    private static final Item ROUTE = Item.route("GET", "/cluster");
    private static final Meant MORE =
            Meant.better(Section.REST, "GET /cluster", "\\+ more.*", "says more");

    private final Report report = new Report(List.of(MORE));

    private static List<String> facts(String json) {
        return Facts.of(Json.value(json), UnaryOperator.identity());
    }

    @Test
    void whatIsMissingOrMoreOrElsewhereIsSeen() {
        List<String> peers = facts("{\"a\":1,\"b\":{\"c\":\"x\"},\"d\":[true,null]}");
        assertThat(Differences.between(peers, peers)).isEmpty();
        assertThat(Differences.between(facts("{\"b\":{\"c\":\"y\"},\"d\":[true,null]}"), peers))
                .containsExactly("- a = 1", "- b.c = \"x\"", "+ b.c = \"y\"");
        assertThat(
                        Differences.between(
                                facts("{\"b\":{\"c\":\"x\"},\"a\":1,\"d\":[true,null]}"), peers))
                .containsExactly("order a = 1");
    }

    @Test
    void ofMeasuredNumbersOnlyTheKindCounts() {
        assertThat(facts("{\"lag\":3,\"receive_lsn\":9,\"timeline\":2,\"last\":1234567}"))
                .containsExactly(
                        "lag = a number",
                        "receive_lsn = a number",
                        "timeline = 2",
                        "last = a number");
    }

    @Test
    void whatNobodyMeantIsASurprise() {
        report.take("running", ROUTE, List.of("+ more = 1", "- less = 1"));
        assertThat(report.surprises()).containsExactly("running: - less = 1");
        assertThat(report.text()).contains("| `GET /cluster` | improved: says more |");
    }

    @Test
    void aDifferenceMayBeMeantInOneStateOnly() {
        Report strict = new Report(List.of(MORE.in("paused")));
        strict.take("running", ROUTE, List.of("+ more = 1"));
        strict.take("paused", ROUTE, List.of("+ more = 2"));
        assertThat(strict.surprises()).containsExactly("running: + more = 1");
    }

    @Test
    void whatShowsInNoComparedStateIsToldAllTheSame() {
        Report patient =
                new Report(
                        List.of(
                                Meant.later(
                                        Section.REST, "GET /cluster", Meant.ELSEWHERE, "missing"),
                                Meant.later(Section.REST, "GET /no", Meant.ELSEWHERE, "no row")));
        patient.take("running", ROUTE, List.of());
        assertThat(patient.text()).contains("| `GET /cluster` | not supported: missing |");
        assertThat(patient.surprises()).containsExactly("declared, but not seen: no row");
    }

    /** Finds a reworded text without the clusters that the full comparison needs. */
    @Test
    void pageHasTheTextsOfTheGenerator() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "compatibility.md"));
        for (Meant each : MeantDifferences.ALL) {
            assertThat(page).contains(each.isGeneral() ? each.reason() : each.told());
        }
        for (String emptyTable : new Report(MeantDifferences.ALL).text().split("(?=\n## )")) {
            assertThat(page).contains(emptyTable);
        }
        assertThat(page.replaceFirst("Patroni \\d+\\.\\d+\\.\\d+", "Patroni X"))
                .contains(CompatibilityTest.introduction("X", Stages.NAMES) + "\n## ");
    }

    @Test
    void itemsWithTheSameVerdictShareARow() {
        VerdictTable table = new VerdictTable(Section.TOOL);
        List.of("dsn", "dsn --role", "pause", "pause --wait")
                .forEach(name -> table.add(name, "same"));
        List.of("dsn --group", "pause --group").forEach(name -> table.add(name, "missing"));
        assertThat(table.text().lines())
                .containsExactly(
                        "| `dsn`, `--role` | same |",
                        "| `pause`, `--wait` | same |",
                        "| `dsn --group`, `pause --group` | missing |");
    }

    @Test
    void aRowOfRefusalsSaysSo() {
        Item other = Item.route("GET", "/patroni");
        for (Item item : List.of(ROUTE, other)) {
            report.compared("running", new Sight(item, "", null), true, List.of());
        }
        report.compared("running", new Sight(other, "", null), false, List.of());
        assertThat(report.text())
                .contains("| `GET /cluster` | same error |", "| `GET /patroni` | same |");
    }

    @Test
    void whatIsDeclaredAndNotSeenIsASurprise() {
        report.take("help", ROUTE, List.of());
        assertThat(report.surprises()).containsExactly("declared, but not seen: says more");
        assertThat(report.text())
                .contains("| `GET /cluster` | in both, but not tested against Patroni |");
    }
}
