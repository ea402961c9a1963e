package io.matriarch.cli.command;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Product;
import io.matriarch.engine.model.Member;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "version",
        description =
                "Show the version of matriarchctl and, if a cluster is named, of its members.")
final class VersionCommand extends CtlCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Name of the cluster.")
    private String cluster;

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "MEMBERS",
            description = "Names of the members (default: all).")
    private List<String> names = List.of();

    static String ownVersion(Surroundings surroundings) {
        String full = Product.version() + " (compatible with Patroni " + Product.PEER_VERSION + ")";
        return surroundings.name()
                + " version "
                + (surroundings.isStrictByName() ? full : Product.PEER_VERSION);
    }

    @Override
    Verdict act() {
        console().line(ownVersion(surroundings()));
        if (cluster == null) {
            return Verdict.DONE;
        }
        console().line("");
        try (CtlSession session = open(Optional.of(cluster))) {
            CtlSession.Look look = session.look(console());
            List<Member> members =
                    look.picture().view().members().values().stream()
                            .filter(member -> names.isEmpty() || names.contains(member.name()))
                            .toList();
            return AtOnce.ask(members, member -> answer(session, member)).stream()
                    .map(this::show)
                    .reduce(look.verdict(), Verdict::worse);
        }
    }

    private record Line(String text, Verdict verdict) {}

    private Line answer(CtlSession session, Member member) {
        try {
            RestResponse answer = session.api().get(member, "/patroni", MemberApi.SHORT);
            Optional<StatusDocument> status = answer.as(StatusDocument.class);
            if (status.isEmpty()) {
                return failure(
                        member, "status code=" + answer.status() + ", (" + answer.text() + ")");
            }

            return new Line(member.name() + ": " + versions(status.get()), Verdict.DONE);
        } catch (NoResponseException e) {
            return failure(member, e.getMessage());
        }
    }

    private static Line failure(Member member, String reason) {
        return new Line(member.name() + ": failed to get version: " + reason, Verdict.REFUSED);
    }

    private Verdict show(Line line) {
        console().line(line.text());
        return line.verdict();
    }

    /** Matriarch's version comes last, so that the other fields keep their positions. */
    private String versions(StatusDocument status) {
        return "Patroni "
                + status.patroni().flatMap(StatusDocument.Identity::version).orElse("unknown")
                + status.postgresVersion().map(" PostgreSQL "::concat).orElse("")
                + status.matriarch()
                        .flatMap(StatusDocument.Extension::version)
                        .filter(any -> surroundings().isStrictByName())
                        .map(version -> " (Matriarch " + version + ")")
                        .orElse("");
    }
}
