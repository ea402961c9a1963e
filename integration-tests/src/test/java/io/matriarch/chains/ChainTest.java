package io.matriarch.chains;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChainTest {
    private static final List<Chain> CHAINS =
            LongStream.range(0, 1000)
                    .mapToObj(seed -> ChainGenerator.generate(Mode.QUORUM, seed))
                    .toList();

    @Test
    void aChainIsReplayedFromItsNameAndFromItsText() {
        for (Chain chain : CHAINS) {
            assertThat(Chain.parse(chain.name())).isEqualTo(chain);
            assertThat(Chain.parse(chain.text()))
                    .isEqualTo(new Chain("replay", chain.mode(), chain.events()));
        }
    }

    @Test
    void aWrongEventIsNamedWithTheAlternatives() {
        assertThatThrownBy(() -> Chain.parse("quorum:stop=node1"))
                .hasMessage("unknown keyword \"node1\"; use one of primary, former, third");
        assertThatThrownBy(() -> Chain.parse("backlog")).hasMessageContaining("MODE:EVENT");
    }

    /** With 8% each, 60 chains have both sequences in 99% of the runs. */
    @Test
    void theSequencesOfTheFixedChainsAreFrequent() {
        assertThat(
                        containing(
                                "backlog,crash-[^,]*,start,catch-up,stall=third,pause=.,checkpoint,pause=.,"
                                        + "(restartpoint,)?(stop|power-loss)=former,"
                                        + "(repository-away|power-loss=primary),failover=third"))
                .isGreaterThan(80);
        assertThat(
                        containing(
                                "stall=third,pause=.,(crash-[^,]*,[^,]*=former|power-loss=primary(,[^,]*=former)?),"
                                        + "pause=.,power-loss=primary,failover=third"))
                .isGreaterThan(80);
    }

    private static long containing(String sequence) {
        return CHAINS.stream()
                .map(Chain::text)
                .filter(Pattern.compile(sequence).asPredicate())
                .count();
    }
}
