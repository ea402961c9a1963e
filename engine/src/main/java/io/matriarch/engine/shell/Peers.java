package io.matriarch.engine.shell;

import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.ServerAnswer;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LeaseExpiry;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Asks peers and keeps their answers. Lives on the decision lane. */
final class Peers {
    /**
     * A peer on a sound network answers in milliseconds. Whose lease or record has ended must not
     * delay a race for long.
     */
    private static final Duration GONE = Duration.ofMillis(800);

    /** Somebody slow may have more than all others. */
    private static final Duration OTHERS = Duration.ofSeconds(2);

    /** A standby that answered within this time is not gone, whatever the store says. */
    private static final Duration JUST_HEARD = Duration.ofSeconds(4);

    private final Scheduler scheduler;
    private final PeerPort port;
    private final ServerProbe serverProbe;
    private final Runnable changed;
    private final OverdueLeader overdue;
    private final Map<String, ServerAnswer> servers = new HashMap<>();
    private final Map<String, PeerAnswer> answers = new HashMap<>();

    /** The REST API URL of the last request to each member. */
    private final Map<String, Optional<String>> askedUrls = new HashMap<>();

    private Optional<Version> syncKey = Optional.empty();

    /** The last request for a switchover or failover that was seen. */
    private Optional<Version> requested = Optional.empty();

    /** See {@link io.matriarch.engine.port.ObservationPort#probeServer}. */
    interface ServerProbe {
        void probe(String connUrl, Duration budget, Consumer<ServerState> to);
    }

    Peers(Scheduler scheduler, PeerPort port, ServerProbe serverProbe, Runnable changed) {
        this.serverProbe = serverProbe;
        this.scheduler = scheduler;
        this.port = port;
        this.changed = changed;
        this.overdue = new OverdueLeader(scheduler, port, serverProbe, GONE);
    }

    /** See {@link OverdueLeader#expect}. */
    void expect(Optional<LeaseExpiry> expiry) {
        overdue.expect(expiry);
    }

    /** A leader that has just been silent is not waited for, but its response still counts. */
    void ask(Member member, boolean gone) {
        long askedAt = scheduler.nanos();
        boolean heard =
                Optional.ofNullable(answers.get(member.name()))
                        .filter(last -> askedAt - last.askedAt() < JUST_HEARD.toNanos())
                        .flatMap(PeerAnswer::status)
                        .filter(status -> !status.runningAsPrimary())
                        .isPresent();
        boolean awaited = !(gone && overdue.isSilent(member));
        answers.put(member.name(), new PeerAnswer(askedAt, awaited, Optional.empty()));
        askedUrls.put(member.name(), member.apiUrl());
        Optional<Version> askedUnder = syncKey;
        port.probe(
                member,
                gone && !heard ? GONE : OTHERS,
                status -> {
                    if (askedUnder.equals(syncKey)
                            && member.apiUrl().equals(askedUrls.get(member.name()))) {
                        answers.put(member.name(), new PeerAnswer(askedAt, false, status));
                        changed.run();
                    }
                });
    }

    /** Connects to the PostgreSQL of a former leader. */
    void askServer(String member, String connUrl) {
        long askedAt = scheduler.nanos();
        Optional<ServerState> known =
                Optional.of(ServerState.UNKNOWN).filter(any -> overdue.isServerSilent(connUrl));
        servers.put(member, new ServerAnswer(askedAt, known));
        serverProbe.probe(
                connUrl,
                GONE,
                state -> {
                    servers.put(member, new ServerAnswer(askedAt, Optional.of(state)));
                    changed.run();
                });
    }

    Map<String, ServerAnswer> servers() {
        return servers;
    }

    /** Forgets the answers that this view makes void. */
    void viewed(ClusterView view, String me) {
        view.members().values().forEach(this::sawMemberKey);
        if (!view.failoverVersion().equals(requested)) {
            requested = view.failoverVersion();
            forgetSilence();
        }
        if (view.sync().leader().filter(name -> !name.equals(me)).isPresent()) {
            view.syncVersion().ifPresent(this::sawSyncKey);
        }
    }

    /** A request that got no response at another address says nothing about the member. */
    void sawMemberKey(Member key) {
        Optional<PeerAnswer> answer = Optional.ofNullable(answers.get(key.name()));
        if (key.apiUrl().isPresent()
                && !key.apiUrl().equals(askedUrls.get(key.name()))
                && answer.filter(it -> it.status().isEmpty()).isPresent()) {
            answers.remove(key.name());
            askedUrls.remove(key.name());
        }
    }

    /** Who did not answer is asked again before anything new is judged by that. */
    private void forgetSilence() {
        answers.values().removeIf(answer -> !answer.pending() && answer.status().isEmpty());
    }

    /**
     * The sync key of another leader has this version. What members had before it was written is no
     * vote under it: one of them may have led since.
     */
    void sawSyncKey(Version version) {
        if (!syncKey.equals(Optional.of(version))) {
            syncKey = Optional.of(version);
            answers.clear();
        }
    }

    Map<String, PeerAnswer> answers() {
        return answers;
    }
}
