package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.dcs.raft.HandoverPolicy.Follower;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Voter a leads. A follower that responds is written as its name, its flush time in milliseconds
 * and its links that are not good. An older release is {@code old}, or {@code ahead} if it has
 * flushed more than the leader. A follower that {@code lags} lacks committed entries.
 */
class HandoverPolicyTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    healthy                 | 3 |    0 | b 0, c 0                                | stays
                    leader accepts no calls | 3 |    0 | b 0 a=DOWN, c 0 a=DOWN                  | b NETWORK
                    the faster disk is next | 3 |    0 | b 300 a=DOWN, c 0 a=DOWN                | c NETWORK
                    the faster one lags     | 3 |    0 | b 300 a=DOWN, c 0 a=DOWN lags           | b NETWORK
                    both lag                | 3 |    0 | b 300 a=DOWN lags, c 0 a=DOWN lags      | c NETWORK
                    one cut link            | 3 |    0 | b 0 a=DOWN, c 0                         | stays
                    no other majority       | 3 |    0 | b 0 a=DOWN c=DOWN, c 0 a=DOWN           | stays
                    the third voter is down | 3 |    0 | b 0 a=DOWN c=DOWN                       | stays
                    two voters              | 2 | 5000 | b 0 a=DOWN                              | stays
                    blocked and busy        | 3 |    0 | b 0 a=DOWN c=SLOW, c 0 a=DOWN           | b NETWORK
                    leader loses packets    | 3 |    0 | b 0 a=SLOW, c 0 a=SLOW                  | b NETWORK
                    all lose packets        | 3 |    0 | b 0 a=SLOW c=FAIR, c 0 a=SLOW           | stays
                    follower loses packets  | 3 |    0 | b 0 a=SLOW c=SLOW, c 0 b=SLOW           | stays
                    two of five complain    | 5 |    0 | b 0 a=DOWN, c 0 a=DOWN, d 0, e 0        | stays
                    three of five complain  | 5 |    0 | b 0, c 0 a=DOWN, d 0 a=DOWN, e 0 a=DOWN | c NETWORK
                    only one is upgraded    | 3 |    0 | b 0 a=DOWN, c old                       | stays
                    fsync of 0.2 s          | 3 |  200 | b 0, c 0                                | stays
                    fsync of 0.5 s          | 3 |  500 | b 100, c 0                              | c DISK
                    fsync of 5 s            | 3 | 5000 | b 500, c 900                            | b DISK
                    all disks are slow      | 3 |  500 | b 400, c 300                            | stays
                    one other disk is slow  | 3 | 1000 | b 0, c 1000                             | stays
                    three of five are fast  | 5 | 1000 | b 900, c 0, d 0, e 0                    | c DISK
                    two of four are fast    | 4 | 1000 | b 900, c 0, d 0                         | stays
                    fast but disconnected   | 3 | 1000 | b 0 c=DOWN, c 0                         | stays
                    slow beside old ones    | 3 | 1000 | b ahead, c ahead                        | stays
                    stalled beside old ones | 3 | 2000 | b ahead, c ahead                        | b DISK
                    old ones hang too       | 3 | 2000 | b old, c old                            | stays
                    """)
    void handsOverOnlyToAMajorityThatDoesBetter(
            String name, int voters, int flushMillis, String followers, String expected) {
        HandoverPolicy policy =
                new HandoverPolicy(
                        address("a"),
                        voters,
                        Duration.ofMillis(flushMillis),
                        Duration.ofMillis(250),
                        Duration.ofSeconds(2),
                        Arrays.stream(followers.split(", "))
                                .map(HandoverPolicyTest::follower)
                                .toList());

        assertThat(
                        policy.decide()
                                .map(chosen -> chosen.successor().host() + " " + chosen.cause())
                                .orElse("stays"))
                .isEqualTo(expected);
    }

    private static Follower follower(String text) {
        List<String> words = List.of(text.replace(" lags", "").split(" "));
        Address address = address(words.get(0));
        if (words.get(1).matches("old|ahead")) {
            return new Follower(address, words.get(1).equals("ahead"), true, Optional.empty());
        }
        Map<Address, LinkState> links = new HashMap<>();
        List.of("a", "b", "c", "d", "e").forEach(peer -> links.put(address(peer), LinkState.GOOD));
        for (String link : words.subList(2, words.size())) {
            links.put(address(link.substring(0, 1)), LinkState.valueOf(link.substring(2)));
        }
        VoterReport report =
                new VoterReport(
                        Duration.ofMillis(Long.parseLong(words.get(1))),
                        links,
                        Optional.empty(),
                        Optional.empty());
        return new Follower(
                address,
                true,
                !text.endsWith(" lags"),
                Optional.of(VoterReport.decode(report.encode())));
    }

    private static Address address(String name) {
        return new Address(name, 2222);
    }
}
