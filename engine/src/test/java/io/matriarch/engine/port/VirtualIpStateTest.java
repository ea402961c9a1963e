package io.matriarch.engine.port;

import static io.matriarch.engine.model.Records.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VirtualIpStateTest {
    private static final Map<String, LocalState> SERVERS =
            Map.of(
                    "primary", Situations.running(false, 1, 100),
                    "standby", Situations.running(true, 1, 100),
                    "stopping", Situations.mute(MemberState.STOPPING, Role.PRIMARY),
                    "stopped", Situations.stopped(Role.DEMOTED, false, "shut down"));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # server | present | service is down | fault
            primary  | true    | false |
            primary  | false   | false | MISSING_VIRTUAL_IP
            primary  | false   | true  | MISSING_VIRTUAL_IP
            primary  | true    | true  | STOPPED_VIRTUAL_IP_SERVICE
            standby  | false   | false |
            standby  | true    | false | MISPLACED_VIRTUAL_IP
            standby  | false   | true  | STOPPED_VIRTUAL_IP_SERVICE
            stopping | true    | false |
            stopping | false   | false |
            stopped  | true    | false | MISPLACED_VIRTUAL_IP
            stopped  | false   | false |
            """)
    void findsTheFault(String server, boolean present, boolean serviceDown, Fault.Kind expected) {
        List<HostDefect> defects =
                serviceDown ? List.of(HostDefect.ofVirtualIp("it hangs")) : List.of();
        Optional<Fault> fault =
                new VirtualIpState("10.0.0.9", present)
                        .fault(with(SERVERS.get(server), "defects", defects));
        assertThat(fault.map(Fault::kind).orElse(null)).isEqualTo(expected);
        assertThat(fault.filter(it -> it.evidence().endsWith("it hangs")).isPresent())
                .isEqualTo(serviceDown);
    }
}
