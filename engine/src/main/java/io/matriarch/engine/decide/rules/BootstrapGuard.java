package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Vacancy;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Role;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a member without data from bootstrapping an empty cluster when the DCS has lost the real
 * one. Every member that this one knows must first show that it has no data either.
 */
public final class BootstrapGuard {
    private static final Duration AGAIN = Duration.ofSeconds(1);

    private BootstrapGuard() {}

    /** Empty if this member may bootstrap. */
    public static Optional<Move> objection(Situation s) {
        if (s.formerMembers().overridden()) {
            return Optional.empty();
        }
        Answers answers = new Answers(s, Answers.FRESH);
        Set<Member> others = unregistered(s);
        Optional<String> withData =
                Stream.concat(
                                s.cluster().members().values().stream()
                                        .filter(member -> hasDataByKey(s, member)),
                                others.stream()
                                        .filter(member -> hasDataByResponse(answers, member)))
                        .map(Member::name)
                        .findFirst();
        if (withData.isPresent()) {
            return Optional.of(refusal(s, withData.get() + " has data"));
        }
        Optional<String> backups = backupObjection(s);
        if (backups.isPresent()) {
            return backups.map(reason -> refusal(s, reason));
        }
        Set<String> missing = answers.missing(others);
        List<String> silent =
                others.stream().filter(m -> isSilent(s, m)).map(Member::name).toList();
        if (!silent.isEmpty()) {
            Move waiting =
                    refusal(s, Reasons.list(silent) + " may have data and did not respond")
                            .remembering(
                                    s.memory()
                                            .withBootstrap(
                                                    it ->
                                                            it.withUnansweredAt(
                                                                    OptionalLong.of(s.now()))));
            return Optional.of(
                    missing.isEmpty() ? waiting : waiting.then(new Effect.Probe(missing)));
        }
        if (!missing.isEmpty() || answers.pending(others)) {
            return Optional.of(Candidacy.asking(s, new Check.Ask(missing)));
        }
        // A Raft partner shows its data only in its member key, which it writes a moment later.
        boolean registering =
                s.memory().election().vacancy().isDcsJustBack(s)
                        || s.isWithin(s.memory().bootstrap().unansweredAt(), Vacancy.REGISTRATION);
        return registering ? Optional.of(Candidacy.awaitAbsent(s)) : Optional.empty();
    }

    /**
     * Why the backup repository forbids a bootstrap. A standby cluster may share it, and runs no
     * initdb.
     */
    public static Optional<String> backupObjection(Situation s) {
        return s.formerMembers()
                .backups()
                .filter(any -> !s.formerMembers().overridden() && StandbyCluster.allowsWrites(s));
    }

    /** The other members that this one knows, but whose member key does not show their role. */
    private static Set<Member> unregistered(Situation s) {
        Set<String> names = new TreeSet<>(s.formerMembers().apiUrls().keySet());
        names.addAll(s.me().configuredMembers().keySet());
        s.term().ifPresent(term -> names.addAll(term.members().keySet()));
        Ballots.electorate(s).forEach(member -> names.add(member.name()));
        names.remove(s.me().name());
        s.cluster().members().values().stream()
                .filter(member -> member.role().isPresent())
                .forEach(member -> names.remove(member.name()));
        return names.stream().map(s::member).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static boolean hasDataByKey(Situation s, Member member) {
        return !member.name().equals(s.me().name())
                && member.role().filter(role -> role != Role.UNINITIALIZED).isPresent();
    }

    private static boolean hasDataByResponse(Answers answers, Member member) {
        return answers.fresh(member)
                .flatMap(PeerAnswer::status)
                .filter(PeerStatus::hasData)
                .isPresent();
    }

    /** A member whose last member key showed an empty data directory need not respond. */
    private static boolean isSilent(Situation s, Member member) {
        return !member.role().equals(Optional.of(Role.UNINITIALIZED))
                && Optional.ofNullable(s.peers().get(member.name()))
                        .filter(answer -> !answer.pending() && !tellsOfData(member, answer))
                        .isPresent();
    }

    /**
     * "Stopped" says nothing about the data directory. That is all that Patroni responds, and a
     * daemon before its first decision. Of a Raft partner, no more than an open port is expected.
     */
    private static boolean tellsOfData(Member member, PeerAnswer answer) {
        return answer.status()
                .filter(status -> status.election().isPresent() || member.hasOnlyPort())
                .isPresent();
    }

    private static Move refusal(Situation s, String reason) {
        return Move.say(
                        s,
                        "not bootstrapping a new cluster because "
                                + reason
                                + "; waiting for leader to bootstrap. To bootstrap regardless, with an"
                                + " empty database or with bootstrap.method, run: "
                                + s.formerMembers().overrideCommand())
                .lookAgainAfter(AGAIN);
    }
}
