package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@code edit-config} does with oversized or wrongly indented input. */
class EditConfigInputTest {
    private CtlRun ctl;

    @BeforeEach
    void open() throws IOException {
        ctl = new CtlRun().threeMembers().key("config", "{\"ttl\":30}");
    }

    @AfterEach
    void close() {
        ctl.close();
    }

    private CtlRun.Result apply(String yaml) {
        return ctl.run(yaml, "edit-config", "--force", "--apply", "-");
    }

    @Test
    void aWronglyIndentedSlotIsNamed() {
        assertThat(apply("slots:\n  dwh:\n  type: physical\n").err())
                .contains("slots.type is an attribute, not a slot");
    }

    @Test
    void inputOverALimitIsRefused() {
        assertThat(apply("# comment\n".repeat(200_000)).err()).contains("limit of 1 MB");
        assertThat(apply("a: &a [*a]").err()).contains("a value contains itself");
        assertThat(ctl.run("", "edit-config", "--force", "-s", "a=" + "[".repeat(45)).err())
                .contains("limit of 40 levels");
        assertThat(ctl.run("", "edit-config", "--force", "-s", "a.".repeat(45) + "a=1").err())
                .contains("limit of 40 levels");
        assertThat(ctl.run("", "show-config").out()).isEqualTo("ttl: 30\n\n");
    }

    @Test
    void aConfigKeyOverALimitCanOnlyBeReplaced() {
        ctl.key("config", "{\"a\":" + "[".repeat(500) + "]".repeat(500) + "}");
        assertThat(apply("ttl: 40").err())
                .contains("could not read the config key in the DCS", "limit of 40 levels");

        ctl.run("ttl: 40", "edit-config", "--force", "--replace", "-");
        assertThat(ctl.run("", "show-config").out()).isEqualTo("ttl: 40\n\n");
    }
}
