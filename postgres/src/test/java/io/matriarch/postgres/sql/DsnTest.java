package io.matriarch.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DsnTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    host=h port=1 user='a b'                           | {host=h, port=1, user=a b}
                    postgresql://u:p%40+@db_one:5433/d?sslmode=require | {user=u, password=p@+, host=db_one, port=5433, dbname=d, sslmode=require}
                    postgres://[::1]:7/                                | {host=::1, port=7}
                    postgresql:///d?host=/tmp&port=9                   | {dbname=d, host=/tmp, port=9}
                    postgresql://%2Ftmp/d                              | {host=/tmp, dbname=d, port=5432}
                    """)
    void bothFormsAreRead(String text, String keys) {
        assertThat(Dsn.parse(text, Map.of())).hasToString(keys);
    }

    @Test
    void variablesFillWhatItLeavesOpen() {
        assertThat(Dsn.parse("port=2", Map.of("PGHOST", "h", "PGPORT", "1", "PGUSER", "")))
                .isEqualTo(Map.of("host", "h", "port", "2"));
    }

    @Test
    void aTextThatIsNoneIsNotRepeated() {
        for (String text : new String[] {"secret", "mysql://u:secret@h"}) {
            assertThatThrownBy(() -> Dsn.parse(text, Map.of()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("secret");
        }
    }
}
