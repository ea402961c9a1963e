package io.matriarch.postgres.os;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortHolderTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            system.slice/system-postgresql.slice/postgresql@15-main.service | systemctl mask --now postgresql@15-main
            system.slice/postgresql-15.service                              | systemctl disable --now postgresql-15
            system.slice/pgbouncer.service                                  | systemctl disable --now pgbouncer
            system.slice/patroni.service                                    | stop that process, or give it another port
            system.slice/ssh.service                                        | stop that process, or give it another port
            user.slice/user-0.slice/session-1.scope                         | stop that process, or give it another port
            """)
    void namesOnlyTheUnitOfAnotherServer(String group, String remedy) {
        assertThat(PortHolder.remedy("0::/" + group + "\n", "0::/system.slice/patroni.service\n"))
                .endsWith(remedy);
    }
}
