package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.flow.MemberRequests;
import io.matriarch.cli.flow.MemberSelection;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.option.MemberChoice;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "reinit",
        description =
                "Reinitialize replicas: delete the data directory and take a new base backup."
                        + " With --force, an operation that is running on the member is cancelled first.")
final class ReinitCommand extends CtlCommand {
    private static final Duration POLL = Duration.ofSeconds(2);

    /** PostgreSQL is also stopped for a moment before and after a successful base backup. */
    private static final int POLLS_UNTIL_FAILED = 3;

    private static final Set<String> IN_PROGRESS =
            Set.of(MemberState.STOPPING.text(), MemberState.CREATING_REPLICA.text());
    private static final Set<String> STARTED =
            Set.of(MemberState.STARTING.text(), MemberState.RUNNING.text());

    private final Set<String> waitingForCheckpoint = new HashSet<>();

    @Mixin private MemberChoice choice;
    @Mixin private Force force;

    @Option(
            names = "--from-leader",
            description = "Take the base backup from the leader, not from another replica.")
    private boolean fromLeader;

    @Option(names = "--wait", description = "Wait until the reinitialization has ended.")
    private boolean wait;

    @Override
    Verdict act() throws InterruptedException {
        try (CtlSession session = open(choice.cluster())) {
            MemberSelection selection =
                    new MemberSelection(console(), session.current(), force.given());
            List<Member> members = selection.selectForReinit(choice.names());
            if (members.isEmpty()) {
                console().errorLine("No member was reinitialized: with --force, name the members");
                return Verdict.REFUSED;
            }
            selection.confirm("reinitialize", members);
            MemberRequests requests = new MemberRequests(session, console(), options());
            Verdict verdict = Verdict.DONE;
            List<Member> started = new ArrayList<>();
            for (Member member : members) {
                Verdict one = start(requests, member, force.given());
                verdict = verdict.worse(one);
                if (one == Verdict.DONE) {
                    started.add(member);
                }
            }
            if (wait && !started.isEmpty()) {
                verdict = verdict.worse(await(session, started));
            }
            return verdict;
        }
    }

    private Verdict start(MemberRequests requests, Member member, boolean cancelOther) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("force", cancelOther);
        body.put("from_leader", fromLeader);
        return requests.send(
                member,
                "reinitialize",
                "POST",
                "/reinitialize",
                Optional.of(body),
                MemberApi.SHORT,
                answer -> {
                    Verdict verdict = requests.plain("reinitialize", member, answer);
                    boolean busy = answer.body().endsWith(" already in progress");
                    return busy
                                    && !cancelOther
                                    && console()
                                            .confirm(
                                                    "Do you want to cancel it and reinitialize"
                                                            + " anyway?")
                            ? start(requests, member, true)
                            : verdict;
                });
    }

    /** Waits until each member starts PostgreSQL again, or stays down without a base backup. */
    private Verdict await(CtlSession session, List<Member> members) throws InterruptedException {
        List<Member> waiting = new ArrayList<>(members);
        Map<String, Integer> pollsDown = new HashMap<>();
        Verdict verdict = Verdict.DONE;
        console()
                .line("Waiting for reinitialize to complete on: " + MemberSelection.names(waiting));
        while (!waiting.isEmpty()) {
            surroundings().nap().take(POLL);
            for (Member member : List.copyOf(waiting)) {
                Optional<StatusDocument> status = status(session, member);
                status.flatMap(StatusDocument::matriarchCopy)
                        .ifPresent(progress -> reportCheckpoint(member, progress));
                Optional<String> state = status.flatMap(StatusDocument::state);
                if (state.isEmpty() || IN_PROGRESS.contains(state.get())) {
                    pollsDown.remove(member.name());
                } else if (STARTED.contains(state.get())) {
                    console().line("Reinitialize is completed on: " + member.name());
                    waiting.remove(member);
                } else if (pollsDown.merge(member.name(), 1, Integer::sum) == POLLS_UNTIL_FAILED) {
                    console()
                            .line(
                                    "Failed: reinitialize for member %s, state: %s; see the member's log"
                                            .formatted(member.name(), state.get()));
                    waiting.remove(member);
                    verdict = Verdict.REFUSED;
                }
            }
        }
        return verdict;
    }

    /** Prints one line when the wait for a checkpoint begins, and one when it ends. */
    private void reportCheckpoint(Member member, CopyProgress progress) {
        boolean changed =
                progress.waitsForCheckpoint()
                        ? waitingForCheckpoint.add(member.name())
                        : waitingForCheckpoint.remove(member.name());
        if (changed) {
            console().line(member.name() + ": " + progress.text());
        }
    }

    /** Empty if the member gives no usable answer, which says nothing about the base backup. */
    private Optional<StatusDocument> status(CtlSession session, Member member) {
        try {
            RestResponse answer = session.api().get(member, "/patroni", MemberApi.SHORT);
            return answer.read(StatusDocument.class);
        } catch (NoResponseException | IllegalArgumentException e) {
            if (options().debug()) {
                console().trace(e);
            }
            return Optional.empty();
        }
    }
}
