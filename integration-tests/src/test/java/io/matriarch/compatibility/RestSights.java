package io.matriarch.compatibility;

import io.matriarch.engine.codec.Json;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** What the REST API is asked. */
final class RestSights {
    /** With the questions that a check may carry. */
    private static final List<String> ROUTES =
            List.of(
                    "/",
                    "/primary",
                    "/master",
                    "/read-write",
                    "/leader",
                    "/standby-leader",
                    "/replica",
                    "/replica?lag=1MB",
                    "/replica?replication_state=streaming",
                    "/replica?tag_zone=a",
                    "/read-only",
                    "/read-only?tag_clonefrom=true",
                    "/health",
                    "/sync",
                    "/synchronous",
                    "/async",
                    "/asynchronous",
                    "/quorum",
                    "/read-only-sync",
                    "/read-only-synchronous",
                    "/read-only-quorum",
                    "/liveness",
                    "/readiness",
                    "/readiness?lag=16MB&mode=write",
                    "/patroni",
                    "/cluster",
                    "/history",
                    "/config",
                    "/metrics",
                    "/failsafe",
                    "/explain",
                    "/snapshot",
                    "/anything-else");

    private RestSights() {}

    /** Every route at every member. */
    static List<Sight> reading(List<String> members, List<String> methods) {
        List<Sight> sights = new ArrayList<>();
        for (String route : ROUTES) {
            Item item = Item.route("GET", route.replaceFirst("\\?.*", ""));
            for (String member : members) {
                for (String method : methods) {
                    sights.add(
                            new Sight(
                                    item,
                                    method + " " + route + " of " + member,
                                    (lab, mask) -> read(lab.member(member), method, route, mask)));
                }
            }
        }
        return sights;
    }

    private static List<String> read(LabMember member, String method, String route, Mask mask)
            throws Exception {
        List<String> facts = Answer.to(member, method, route).facts(mask);
        return method.equals("GET")
                ? facts
                : facts.stream().map(fact -> method + " " + fact).toList();
    }

    /** A request that changes something, or that is refused. */
    static Sight order(String member, String method, String path, String body) {
        return order(member, method, path, lab -> Optional.of(body));
    }

    /** The same without a body, and without a word of its length. */
    static Sight order(String member, String method, String path) {
        return order(member, method, path, lab -> Optional.empty());
    }

    /**
     * What is sent is what was read before.
     *
     * @param change made to it
     */
    static Sight sentBack(String member, String method, String path, UnaryOperator<String> change) {
        return order(
                member,
                method,
                path,
                lab ->
                        Optional.of(
                                change.apply(Answer.to(lab.member(member), "GET", path).body())));
    }

    /** A leader without a store asks whether it may go on. */
    static Sight failsafe(String member, String leader) {
        return order(
                member,
                "POST",
                "/failsafe",
                lab -> {
                    LabMember asks = lab.member(leader);
                    return Optional.of(
                            """
                            {"name":"%s","conn_url":"postgres://127.0.0.1:%d/postgres",\
                            "api_url":"http://127.0.0.1:%d/patroni"}"""
                                    .formatted(
                                            leader,
                                            asks.publicPostgresPort(),
                                            asks.publicRestPort()));
                });
    }

    private static Sight order(
            String member, String method, String path, Both.Step<Optional<String>> body) {
        return new Sight(
                Item.route(method, path),
                method + " " + path + " of " + member,
                (lab, mask) ->
                        Answer.to(lab.member(member), method, path, body.take(lab)).facts(mask));
    }

    /** Which version of the peer answers. */
    static String peerVersion(Lab lab) throws Exception {
        Map<String, Object> status =
                Json.object(Answer.to(lab.members().get(0), "GET", "/patroni").body());
        return String.valueOf(((Map<?, ?>) status.get("patroni")).get("version"));
    }
}
