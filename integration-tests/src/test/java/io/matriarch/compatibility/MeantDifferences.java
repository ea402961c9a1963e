package io.matriarch.compatibility;

import static io.matriarch.compatibility.Meant.better;
import static io.matriarch.compatibility.Meant.general;
import static io.matriarch.compatibility.Meant.later;

import java.util.List;
import java.util.stream.Stream;

/** Every difference from the peer that is meant. The first one that fits a difference counts. */
final class MeantDifferences {
    private static final String ANY = ".*";
    private static final String ONLY_HERE = "\\+ is there";
    private static final String ONLY_THERE = "- is there";

    private static final List<Meant> REST =
            List.of(
                    better(
                            Section.REST,
                            "GET /explain",
                            ANY,
                            "only here: who leads, by which rule, and who could take over"
                                    + " ([explain.md](explain.md))"),
                    better(
                            Section.REST,
                            "GET /snapshot",
                            ANY,
                            "only here: the keys in the store, as the tool reads them"),
                    general(
                            Section.REST,
                            "\\+ matriarch\\..*",
                            "Status documents also have `matriarch`: the version, and the rule and"
                                    + " message of the latest decision; `matriarch_copy` while the"
                                    + " member is copied ([replica-creation.md](replica-creation.md)); and"
                                    + " `wal_held_by_slots` while slots hold back much WAL"
                                    + " ([slots.md](slots.md))."),
                    general(
                                    Section.REST,
                                    "- replication\\[0\\]\\.sync_state = \"sync\""
                                            + "|\\+ replication\\[0\\]\\.sync_state = \"quorum\"",
                                    "After a change of `synchronous_mode` from `on` to `quorum`, with"
                                            + " one standby to wait for, `sync_state` in them is"
                                            + " `quorum`; the peer leaves it at `sync`.")
                            .in("synchronous_mode quorum"),
                    better(
                            Section.REST,
                            "GET /cluster",
                            Meant.ELSEWHERE,
                            "also has `matriarch_copy` of a member that is copied, and"
                                    + " `wal_held_by_slots`; how old an answer may be is in"
                                    + " [clients.md](clients.md#readers-of-get-cluster)"),
                    better(
                            Section.REST,
                            "GET /(liveness|readiness)",
                            "[+-] (HEAD|OPTIONS) status \\d+",
                            "`HEAD` and `OPTIONS` are answered as `GET` is, not always with 503"),
                    better(
                            Section.REST,
                            "GET /metrics",
                            "\\+ .*matriarch_.*|[+-] content-type text/plain.*",
                            "more metrics ([monitoring.md](monitoring.md)), and the type names the"
                                    + " format, as Prometheus 3 wants it"),
                    better(
                            Section.REST,
                            "(PATCH|PUT) /config",
                            "\\+ (status 422|\\[0\\]\\.problem = .*)"
                                    + "|- (status 200|ttl|loop_wait|retry_timeout"
                                    + "|maximum_lag_on_failover|postgresql).*",
                            "what no member could use, such as `ttl: abc`, or what PostgreSQL would"
                                    + " not start with, is refused with 422 and a sentence"),
                    later(
                            Section.REST,
                            "POST /(citus|mpp)",
                            ANY,
                            "there is no Citus here; answered with 501"),
                    Meant.other(
                            Section.REST,
                            "POST /sigterm",
                            ANY,
                            "answered with 501; the peer says 202 and does nothing, but in its own"
                                    + " tests on Windows"),
                    better(
                            Section.REST,
                            "POST /explain",
                            ANY,
                            "only here: what a switchover would do"),
                    better(
                            Section.REST,
                            "POST /config-check",
                            ANY,
                            "only here: whether a configuration would be taken"));

    private static final List<Meant> TOOL =
            List.of(
                    general(
                            Section.TOOL,
                            "- refused, exit code 0|\\+ refused, exit code 3",
                            "A command that was refused or failed ends with 3 or 4"
                                    + " ([exit codes](matriarchctl.md#exit-codes)); `patronictl`"
                                    + " ends with 0, and so does `matriarchctl` under that name."),
                    better(
                            Section.TOOL,
                            "edit-config",
                            "- exit code 0|- Configuration changed"
                                    + "|\\+ exit code 1|\\+ Error: ttl must be .*",
                            "what no member could use, such as `ttl=abc`, or what PostgreSQL would"
                                    + " not start with, is refused with a sentence"),
                    better(
                            Section.TOOL,
                            "list|topology",
                            Meant.ELSEWHERE,
                            "also shows how far a copy is, in a column `Copy`, and below the table"
                                    + " which slots hold back much WAL"),
                    better(
                            Section.TOOL,
                            "remove",
                            "- Please confirm .* to continue:"
                                    + "|\\+ Please confirm .* to continue: Removed\\. .*",
                            "names the members whose daemons register again if they still run"),
                    later(Section.TOOL, ".* --group", ONLY_THERE, "there is no Citus here"),
                    better(
                            Section.TOOL,
                            "check",
                            ONLY_HERE,
                            "only here: what is wrong with the store"
                                    + " ([matriarchctl.md](matriarchctl.md#check-the-store))"),
                    better(
                            Section.TOOL,
                            "explain.*",
                            ONLY_HERE,
                            "only here: why a member leads or does not"
                                    + " ([explain.md](explain.md))"),
                    better(
                            Section.TOOL,
                            "generate.*",
                            ONLY_HERE,
                            "only here: configurations for HAProxy and others"
                                    + " ([routing.md](routing.md))"));

    private static final List<Meant> DAEMON =
            List.of(
                    Meant.other(
                            Section.DAEMON,
                            "--version",
                            "[+-] (patroni|matriarch) .*",
                            "tells the own version and that of the peer which it works as"),
                    better(
                            Section.DAEMON,
                            "--validate-config",
                            "- exit code 1|\\+ exit code 0|\\+ |- .*: Port .* is already in use\\.",
                            "takes no offence at the ports where this very member listens"),
                    better(
                            Section.DAEMON,
                            "--validate-config",
                            "[+-] log.level LOUD didn't pass validation: .*",
                            "tells the line and column of each problem, and what is allowed"),
                    better(Section.DAEMON, "--print", "[+-] +password: .*", "shows no passwords"),
                    better(
                            Section.DAEMON,
                            "--generate-(sample-)?config",
                            "([+-]|order) (?!exit code ).*",
                            "also writes the section of the store, and addresses that other members"
                                    + " reach; leaves out what is as usual"));

    private static final List<Meant> OTHERS =
            List.of(
                    better(Section.TOOL, ANY, ONLY_HERE, "only here"),
                    better(Section.DAEMON, ANY, ONLY_HERE, "only here"),
                    Meant.other(
                            Section.TOOL,
                            "version",
                            "[+-] \\w+ctl version .*",
                            "tells the own version and that of the peer which it works as"),
                    better(
                            Section.TOOL,
                            "query",
                            "[+-] exit code \\d|\\+ (ERROR|Position): .*",
                            "a query that failed ends with 3, and the whole message is told"),
                    Meant.other(
                                    Section.STORE,
                                    "members/NAME",
                                    "- .* checkpoint_after_promote = false",
                                    "the leader of a standby cluster, which was never promoted, has"
                                            + " no `checkpoint_after_promote`")
                            .in("standby cluster"),
                    better(
                                    Section.STORE,
                                    "status",
                                    "\\+ status matriarch_followed_site = .*",
                                    "in a standby cluster it names the other site, whose last rows"
                                            + " the next primary fetches")
                            .in("standby cluster"),
                    better(
                            Section.STORE,
                            "members/NAME",
                            "\\+ .* matriarch_version = .*",
                            "also has `matriarch_version`, and `matriarch_copy` while the member is"
                                    + " copied"));

    static final List<Meant> ALL =
            Stream.of(REST, TOOL, DAEMON, OTHERS).flatMap(List::stream).toList();

    private MeantDifferences() {}
}
