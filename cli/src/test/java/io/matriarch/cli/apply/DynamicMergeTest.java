package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.terminal.YamlText;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DynamicMergeTest {
    private static DynamicValues values(String yaml) {
        return new DynamicValues(YamlText.parseMapping("{" + yaml + "}", "the test"));
    }

    private static String outcome(DynamicMerge merge) {
        return Stream.of(
                        merge.writes().stream().map(path -> "write " + path.text()),
                        merge.conflicts().stream().map(path -> "conflict " + path.text()),
                        merge.differences().stream().map(path -> "differs " + path.text()))
                .flatMap(lines -> lines)
                .collect(Collectors.joining(", "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            ttl: 30 | ttl: 40 | ttl: 30 | write ttl | ttl: 40
            ''      | ttl: 40 | ''      | write ttl | ttl: 40
            ttl: 30 | ''      | ttl: 30 | write ttl | ''
            ttl: 30 | ttl: 30 | ttl: 50 | differs ttl | ttl: 50
            ttl: 30 | ttl: 30 | ''      | differs ttl | ''
            ''      | ''      | ttl: 50 | differs ttl | ttl: 50
            ttl: 30 | ttl: 40 | ttl: 50 | conflict ttl | ttl: 50
            ttl: 30 | ''      | ttl: 50 | conflict ttl | ttl: 50
            ttl: 30 | ttl: 40 | ttl: "40" | '' | ttl: "40"
            ''      | synchronous_mode: true | synchronous_mode: "on" | '' | synchronous_mode: "on"
            ''      | ttl: 40 | loop_wait: 5 | write ttl, differs loop_wait | loop_wait: 5, ttl: 40
            ''      | ''      | pause: true, removed_members: [a], restore_test: {a: 1} | '' | pause: true, removed_members: [a], restore_test: {a: 1}
            ''      | pause: true | ''  | differs pause | ''
            standby_cluster: {host: a} | '' | standby_cluster: {host: a} | differs standby_cluster.host | standby_cluster: {host: a}
            ''      | slots: {a: } | slots: {b: {type: physical}} | write slots.a, differs slots.b | slots: {a: {}, b: {type: physical}}
            slots: {a: {database: d, plugin: p}} | slots: {a: {type: physical}} | slots: {a: {database: d, plugin: p}} | write slots.a | slots: {a: {type: physical}}
            postgresql: {parameters: {timezone: a}} | postgresql: {parameters: {timezone: b, x.y: 1}} | postgresql: {parameters: {TimeZone: a}} | write postgresql.parameters.timezone, write postgresql.parameters.x.y | postgresql: {parameters: {timezone: b, x.y: 1}}
            """)
    void takesOnlyTheEditsOfTheFile(
            String base, String file, String live, String outcome, String result) {
        DynamicMerge merge = new DynamicMerge(values(base), values(file), values(live), false);

        assertThat(outcome(merge)).isEqualTo(outcome);
        assertThat(merge.result().document()).isEqualTo(values(result).document());

        DynamicMerge second =
                new DynamicMerge(
                        merge.with(merge.result()).nextBase(),
                        merge.wanted(),
                        merge.result(),
                        false);
        assertThat(second.writes()).isEmpty();
        assertThat(second.conflicts()).isEqualTo(merge.conflicts());
        assertThat(new DynamicMerge(merge.nextBase(), merge.wanted(), merge.live(), false).writes())
                .as("what is not written yet stays an edit")
                .isEqualTo(merge.writes());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            ttl: 40 | ttl: 50, loop_wait: 5 | ttl: 40
            ''      | pause: true, standby_cluster: {host: a}, removed_members: [a] | pause: true, standby_cluster: {host: a}, removed_members: [a]
            """)
    void theOptionMakesTheFileWin(String file, String live, String result) {
        DynamicMerge merge = new DynamicMerge(values("ttl: 30"), values(file), values(live), true);

        assertThat(merge.conflicts()).isEmpty();
        assertThat(merge.result().document()).isEqualTo(values(result).document());
    }
}
