package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.dynamic.ConfigMask;
import io.matriarch.engine.model.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Waits until members have applied the dynamic configuration. Before that, a member does not know
 * that it has a pending restart.
 */
public final class AppliedConfig {
    /** The first reading may be older than the change, and Patroni applies it after the second. */
    private static final int PATRONI_READINGS = 3;

    private final Surroundings surroundings;
    private final CtlSession session;
    private final Map<String, Set<Long>> readings = new HashMap<>();

    public AppliedConfig(Surroundings surroundings, CtlSession session) {
        this.surroundings = surroundings;
        this.session = session;
    }

    /** Returns the members that are running and have not applied it within three HA loop cycles. */
    public List<Member> await(ClusterPicture picture, List<Member> members)
            throws InterruptedException {
        Map<String, Object> wanted =
                MaintenanceRunCodec.without(picture.view().config().orElse(Map.of()));
        Duration limit = picture.settings().loopWait().multipliedBy(3).plusSeconds(10);
        Poller poller = new Poller(surroundings.nap(), limit);
        List<Member> late = new ArrayList<>(members);
        late.removeIf(member -> !isLate(member, wanted));
        if (!late.isEmpty()) {
            surroundings
                    .console()
                    .errorLine("Waiting until all members have applied the configuration.");
        }
        while (!late.isEmpty() && poller.next()) {
            late.removeIf(member -> !isLate(member, wanted));
        }
        return late;
    }

    private boolean isLate(Member member, Map<String, Object> wanted) {
        MemberStatus status = MemberStatus.of(session.api(), member);
        if (!status.state().equals("running")) {
            return false;
        }
        if (status.document().isPatroni()) {
            Set<Long> seen = readings.computeIfAbsent(member.name(), name -> new HashSet<>());
            seen.add(status.document().dcsLastSeen());
            return seen.size() < PATRONI_READINGS;
        }
        try {
            // Older releases ignore the flag, and return the configuration that they have read.
            RestResponse answer =
                    session.api().get(member, "/config?applied=true", MemberApi.SHORT);
            return answer.status() != 200
                    || !ConfigMask.restored(wanted, MaintenanceRunCodec.without(answer.json()))
                            .equals(wanted);
        } catch (NoResponseException | IllegalArgumentException e) {
            return true;
        }
    }
}
