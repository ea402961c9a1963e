package io.matriarch.cli.flow;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.MemberInsight;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.OperatorTime;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.view.ExplanationText;
import io.matriarch.engine.api.DryRunDocument;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.ClusterView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** What would come of a switchover or failover: a member tells, and nothing is asked or written. */
public final class DryRun {
    private final Surroundings surroundings;
    private final CtlSession session;
    private final FailoverFlow.Wish wish;

    public DryRun(Surroundings surroundings, CtlSession session, FailoverFlow.Wish wish) {
        this.surroundings = surroundings;
        this.session = session;
        this.wish = wish;
    }

    public Verdict run() {
        ClusterView view = session.current().view();
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("candidate", wish.candidate().orElse(null));
        if (wish.switchover()) {
            wish.site().ifPresent(site -> body.put("site", site));
            body.put("leader", wish.leader().or(view::leader).orElse(null));
        }
        wish.scheduled()
                .flatMap(text -> OperatorTime.parse(text, surroundings.clock()))
                .ifPresent(at -> body.put("scheduled_at", IsoTime.text(at)));
        Console console = surroundings.console();
        // To a daemon that does not know dry runs the usual path would be the real request.
        DryRunDocument result =
                new MemberInsight(session, console)
                        .first(
                                view.leaderFirst(),
                                wish.switchover() ? "/explain" : "/explain?failover=true",
                                Optional.of(body),
                                DryRunDocument.class)
                        .require(DryRunDocument.class);
        boolean possible = result.possible();
        console.line(
                (wish.switchover() ? "Switchover" : "Failover")
                        + (possible ? " is possible: " : " is not possible: ")
                        + result.what());
        console.line("Possible data loss: " + result.loss());
        ExplanationText.members(result.members(), Optional.empty()).forEach(console::line);
        console.line("This was a dry run: nothing was changed.");
        return possible ? Verdict.DONE : Verdict.REFUSED;
    }
}
