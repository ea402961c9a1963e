package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A misspelled command, subcommand or option gets a suggestion and remains a usage error. */
class SuggestionTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            quoteCharacter = '"',
            textBlock =
                    """
                    lsit                 # No such command 'lsit'. Did you mean 'list'?
                    lsit version         # No such command 'lsit'. Did you mean 'list'?
                    swichover --force    # No such command 'swichover'. Did you mean 'switchover'?
                    --debgu list         # No such option: --debgu. Did you mean '--debug'?
                    list --fromat json   # No such option: --fromat. Did you mean '--format'?
                    list --fromat=json   # No such option: --fromat=json. Did you mean '--format'?
                    restart --froce      # No such option: --froce. Did you mean '--force'?
                    list -c node1.yml    # No such option: -c. Put it before the command.
                    check stroe          # No such subcommand 'stroe'. Did you mean 'store'?
                    check dcs            # No such subcommand 'dcs'. Expected 'store'.
                    generate haprxy      # Did you mean 'haproxy'?
                    flush demo restrat   # Did you mean 'restart'?
                    elephant             # No such command 'elephant'.
                    list --elephant      # No such option: --elephant
                    list -x              # No such option: -x
                    """)
    void usageErrorEndsWith(String arguments, String ending) throws IOException {
        try (CtlRun ctl = new CtlRun()) {
            CtlRun.Result result = ctl.run("", arguments.split(" "));
            assertThat(result.err()).endsWith(ending + "\n");
            assertThat(result.out()).isEmpty();
            assertThat(result.code()).isEqualTo(2);
        }
    }
}
