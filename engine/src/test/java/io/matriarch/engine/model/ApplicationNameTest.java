package io.matriarch.engine.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ApplicationNameTest {
    private static final String LONGEST = "n".repeat(63);
    private static final List<String> ALIASED =
            List.of(LONGEST + "1", LONGEST + "2", "z\u00fcrich", "z\u00f6rich", "a\tb");

    @Test
    void aNameThatFitsIsUnchanged() {
        assertThat(ApplicationName.of(LONGEST)).isEqualTo(LONGEST);
        assertThat(ApplicationName.of("db 1.example")).isEqualTo("db 1.example");
    }

    @Test
    void anAliasFitsAndIdentifiesItsMember() {
        for (String member : ALIASED) {
            String alias = ApplicationName.of(member);
            assertThat(alias).matches("[ -~]{1,63}");
            assertThat(ApplicationName.member(alias, ALIASED)).isEqualTo(member);
        }
        assertThat(ApplicationName.member("other~1", ALIASED)).isEqualTo("other~1");
    }

    @Test
    void standbyNamesWithAliasesAreReadBack() {
        for (StandbyNames names :
                List.of(
                        StandbyNames.all(ALIASED.subList(0, 1)),
                        StandbyNames.all(ALIASED),
                        StandbyNames.any(2, ALIASED))) {
            assertThat(names.text()).contains(ApplicationName.of(ALIASED.get(0)));
            assertThat(StandbyNames.parse(names.text())).isEqualTo(names);
        }
    }
}
