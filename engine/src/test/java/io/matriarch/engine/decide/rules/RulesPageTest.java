package io.matriarch.engine.decide.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * {@code docs/rules.md} says what the table says. Run with {@code RULES_WRITE=1} in the environment
 * to write it anew after a change of the table, and review the difference.
 */
class RulesPageTest {
    private static final Path PAGE = Path.of("..", "docs", "rules.md");

    private static final String INTRODUCTION =
            """
            # HA loop rules

            <!-- Generated from the rules in engine/decide. Do not edit: run RulesPageTest with RULES_WRITE=1. -->

            Each decision of the HA loop is logged with the number of the rule that made it. Look the number up here to see why a member acted as it did:

            ```
            trying to acquire the leader lease [rule 713]
            promoting PostgreSQL because this member holds the leader lease [rule 803]
            promoted self to leader by acquiring session lock [rule 803]
            no action. I am (node2), the leader with the lock [rule 819]
            ```

            A member checks the rules in the order below, and the first rule that applies decides. A rule therefore applies only if no earlier rule did. The conditions are summaries.

            A rule logs what it is about to do. A result, such as `promoted self` or `demoted self`, is logged only after the action has succeeded. In maintenance mode, the messages start with `PAUSE:`.

            See also [how failover works](failover.md), [`matriarchctl explain`](explain.md) and the [glossary](glossary.md).
            """;

    /** The heading of each hundred. */
    private static final List<String> SERIES =
            List.of(
                    "Fencing and timeouts",
                    "An action on PostgreSQL is running",
                    "Shutdown, operator requests and DCS outages",
                    "Data directory and bootstrap",
                    "Restart",
                    "PostgreSQL is not running, and standby clusters",
                    "No member holds the leader lease",
                    "A member holds the leader lease");

    @Test
    void thePageSaysWhatTheTableSays() throws IOException {
        String wanted = page();
        if (System.getenv("RULES_WRITE") != null) {
            Files.writeString(PAGE, wanted);
        }
        assertThat(Files.readString(PAGE)).isEqualTo(wanted);
    }

    private static String page() {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        int series = 0;
        for (Rule rule : Decider.TABLE) {
            if (rule.number() / 100 != series) {
                series = rule.number() / 100;
                page.append("\n## %s (%dxx)\n\n".formatted(SERIES.get(series - 1), series))
                        .append("| Rule | Condition | Action |\n|---|---|---|\n");
            }
            String[] parts = rule.because().split(": ");
            assertThat(parts).as("rule %d reads 'condition: action'", rule.number()).hasSize(2);
            String action = Character.toUpperCase(parts[1].charAt(0)) + parts[1].substring(1);
            page.append(
                    "| %d | %s. | %s. |\n".formatted(rule.number(), code(parts[0]), code(action)));
        }
        return page.toString();
    }

    /** Marks settings, programs and keys as code. */
    private static String code(String text) {
        return text.replaceAll("[a-z]+(_[a-z]+)+|/sync|/failsafe|\\b(ttl|nofailover)\\b", "`$0`");
    }
}
