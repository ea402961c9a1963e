package io.matriarch.cli.command;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.Product;
import io.matriarch.engine.model.Member;
import java.util.List;
import java.util.Map;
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

    @Override
    Verdict act() {
        String own =
                surroundings().isStrictByName()
                        ? Product.version()
                                + " (compatible with Patroni "
                                + Product.PEER_VERSION
                                + ")"
                        : Product.PEER_VERSION;
        console().line(surroundings().name() + " version " + own);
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
            if (!answer.body().stripLeading().startsWith("{")) {
                return failure(
                        member, "status code=" + answer.status() + ", (" + answer.text() + ")");
            }
            Map<String, Object> status = Json.object(answer.body());
            return new Line(
                    member.name() + ": " + versions(status) + matriarchVersion(status),
                    Verdict.DONE);
        } catch (NoResponseException | IllegalArgumentException e) {
            return failure(member, e.getMessage());
        }
    }

    private static Line failure(Member member, String reason) {
        return new Line(member.name() + ": failed to get version: " + reason, Verdict.REFUSED);
    }

    /** Comes last, so that the other fields keep their positions. Left out under Patroni's name. */
    private String matriarchVersion(Map<String, Object> status) {
        return surroundings().isStrictByName()
                        && status.get("matriarch") instanceof Map<?, ?> own
                        && own.get("version") instanceof String version
                ? " (Matriarch " + version + ")"
                : "";
    }

    private Verdict show(Line line) {
        console().line(line.text());
        return line.verdict();
    }

    private static String versions(Map<String, Object> status) {
        Object version = status.get("patroni") instanceof Map<?, ?> map ? map.get("version") : null;
        String text = "Patroni " + (version == null ? "unknown" : version);
        return status.get("server_version") instanceof Number number
                ? text + " PostgreSQL " + postgres(number.intValue())
                : text;
    }

    /** 150018 is 15.18; before version 10 there were three parts: 90624 is 9.6.24. */
    private static String postgres(int number) {
        int major = number / 10000;
        int rest = number % 10000;
        return major >= 10 ? major + "." + rest : major + "." + rest / 100 + "." + rest % 100;
    }
}
