package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CommitHistoryTest {
    private static Commit commit(String member, int timeline, long sent, long acknowledged) {
        return new Commit(
                member + "-" + sent, member, timeline, sent * 1_000_000, acknowledged * 1_000_000);
    }

    private static CommitHistory history(Commit... commits) {
        return new CommitHistory(List.of(commits));
    }

    @Test
    void aMissingRowIsALoss() {
        CommitHistory history = history(commit("a", 1, 0, 1), commit("a", 1, 2, 3));

        assertThat(history.losses(Set.of("a-0", "a-2", "unacknowledged"))).isEmpty();
        assertThat(history.losses(Set.of("a-0")))
                .containsExactly("1 commits of a (timeline 1) are lost");
    }

    @Test
    void aFailoverAndAFailbackDoNotOverlap() {
        assertThat(
                        history(commit("a", 1, 0, 1), commit("b", 2, 2, 3), commit("a", 3, 4, 5))
                                .overlaps())
                .isEmpty();
    }

    @Test
    void aResponseThatArrivesLateIsNoOverlap() {
        assertThat(
                        history(
                                        commit("a", 1, 0, 1),
                                        commit("a", 1, 2, 9),
                                        commit("b", 2, 4, 5),
                                        commit("b", 2, 6, 7))
                                .overlaps())
                .isEmpty();
    }

    @Test
    void aCommitOnTheOldPrimaryAfterAPromotionIsAnOverlap() {
        assertThat(
                        history(
                                        commit("a", 1, 0, 1),
                                        commit("b", 2, 2, 3),
                                        commit("a", 1, 6, 7),
                                        commit("b", 2, 8, 9))
                                .overlaps())
                .containsExactly(
                        "a (timeline 1) and b (timeline 2) both acknowledged commits for 3 ms");
    }
}
