package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerLogTest {

    private static final Translations RUSSIAN =
            new Translations(
                    Map.of(
                            "ВАЖНО",
                            "FATAL",
                            "СООБЩЕНИЕ",
                            "LOG",
                            "ПОДСКАЗКА:  ",
                            "HINT:  ",
                            "система баз данных запускается",
                            "the database system is starting up"));

    private static ServerLog log(String lines) {
        return new ServerLog(List.of(lines.split(" / ")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            12:00 [7] FATAL:  no memory / 12:00 [7] HINT:  Use less. / LOG:  shut down | FATAL: no memory; HINT: Use less.
            PANIC:  no checkpoint / FATAL:  the database system is starting up | PANIC: no checkpoint
            LOG:  bad method / CONTEXT:  line 3 / FATAL:  could not load pg_hba.conf | LOG: bad method; FATAL: could not load pg_hba.conf
            [7] ВАЖНО:  нет памяти / ПОДСКАЗКА:  Меньше. / ВАЖНО:  57P03: система баз данных запускается | FATAL: нет памяти; HINT: Меньше.
            ВАЖНО:  раньше / СООБЩЕНИЕ:  запускается PostgreSQL 15.1 |
            ОПЕРАТОР:  select 'FATAL:  secret' / ????????:  select 'FATAL:  secret' |
            FATAL:  of an earlier start / LOG:  starting PostgreSQL 15.1 |
            STATEMENT:  select 'FATAL:  secret' / \tFATAL:  secret |
            """)
    void startError(String lines, String expected) {
        assertThat(log(lines).startError(RUSSIAN)).isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            [7] FATAL:  could not load library "/lib/libpqwalreceiver.so": undefined symbol / LOG:  waiting for WAL | FATAL: could not load library "/lib/libpqwalreceiver.so": undefined symbol
            ВАЖНО:  нет доступа к файлу "libpqwalreceiver" | FATAL: нет доступа к файлу "libpqwalreceiver"
            FATAL:  could not connect to the primary server: bad sslmode / FATAL:  role "x" does not exist | FATAL: could not connect to the primary server: bad sslmode
            FATAL:  streaming replication receiver "b" could not connect to the primary server: no | FATAL: streaming replication receiver "b" could not connect to the primary server: no
            FATAL:  could not start WAL streaming: ERROR:  no slot | FATAL: could not start WAL streaming: ERROR:  no slot
            FATAL:  could not receive data from WAL stream: EOF / LOG:  started streaming WAL from primary at 0/1 |
            FATAL:  could not receive data from WAL stream: EOF / LOG:  starting PostgreSQL 15.1 |
            ERROR:  invalid input "libpqwalreceiver secret" / STATEMENT:  select 'FATAL:  libpqwalreceiver' |
            """)
    void receiverError(String lines, String expected) {
        assertThat(log(lines).receiverError(RUSSIAN)).isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            LOG:  checkpoint / ERROR: [103]: no repository | 'ERROR: [103]: no repository; '
            2026-01-01 12:00:00,001 INFO: no action / cp: disk full | 'cp: disk full; '
            STATEMENT:  select / \tsecret | ''
            """)
    void archiverError(String before, String output) {
        assertThat(
                        log(before
                                        + " / LOG:  archive command failed with exit code 1 / DETAIL:  secret")
                                .archiverError(RUSSIAN))
                .contains(output + "LOG: archive command failed with exit code 1");
    }
}
