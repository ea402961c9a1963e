package io.matriarch.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
    /** The members of a lab are given theirs one after the other, and start later. */
    @Test
    void noneIsGivenToTwo() throws IOException {
        List<Integer> given = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            given.addAll(Ports.free(7));
        }
        assertThat(given).doesNotHaveDuplicates();
    }

    @Test
    void itSaysSoWhenNoneAreLeft() {
        assertThatThrownBy(() -> Ports.free(500))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("could not find 500 free ports above ");
    }
}
