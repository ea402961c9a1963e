package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.Fault;
import io.matriarch.postgres.rewind.RewindPrivileges;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs in to the other members as this member would after a failover. A replication connection
 * outlives a change of the rules or of a password, so it does not show that a new one would fail.
 */
final class MemberLogins {
    private static final Logger log = LoggerFactory.getLogger(MemberLogins.class);

    /** Finds what this member cannot see: a changed role, or another member's own rules. */
    private static final Duration INTERVAL = Duration.ofMinutes(5);

    private static final Duration RETRY = Duration.ofSeconds(9);

    /** The last check of one member, and the settings that it was made with. */
    private record Result(List<Object> inputs, List<LoginRejection> rejections, long dueAt) {}

    private final Supplier<Installation> installation;
    private final DcsCache dcs;
    private final Map<String, Result> results = new HashMap<>();

    MemberLogins(Supplier<Installation> installation, DcsCache dcs) {
        this.installation = installation;
        this.dcs = dcs;
    }

    /**
     * Checks the members that are due, and returns the last results. A login costs much CPU, so a
     * failover causes none, and a member that comes or goes causes none to the others. Calls must
     * not overlap.
     */
    Optional<Fault> poll() {
        Optional<ClusterView> view = dcs.view();
        view.ifPresent(current -> results.keySet().retainAll(current.members().keySet()));
        boolean hasLeader =
                view.flatMap(ClusterView::leaderMember).filter(Member::isRunning).isPresent();
        List<LoginRejection> rejections = new ArrayList<>();
        for (Member server : servers()) {
            List<Object> inputs = inputs(server);
            results.computeIfPresent(
                    server.name(), (name, last) -> last.inputs().equals(inputs) ? last : null);
            if (hasLeader) {
                checkIfDue(server, inputs);
            }
            Optional.ofNullable(results.get(server.name()))
                    .ifPresent(result -> rejections.addAll(result.rejections()));
        }
        return rejections.isEmpty()
                ? Optional.empty()
                : Optional.of(Fault.of(Fault.Kind.REJECTED_LOGIN, LoginRejection.text(rejections)));
    }

    private List<Object> inputs(Member server) {
        PostgresConfig config = installation.get().config();
        return List.of(
                config.pgHba(Role.PRIMARY),
                config.pgIdent(Role.PRIMARY),
                config.replication(),
                Addresses.rewind(config),
                server.connUrl());
    }

    private void checkIfDue(Member server, List<Object> inputs) {
        Optional<Result> last = Optional.ofNullable(results.get(server.name()));
        if (last.isEmpty() || System.nanoTime() - last.get().dueAt() >= 0) {
            List<LoginRejection> found = check(server.name()::equals);
            // The other member may not have applied a change yet.
            Duration pause = last.isEmpty() || !found.isEmpty() ? RETRY : INTERVAL;
            results.put(
                    server.name(), new Result(inputs, found, System.nanoTime() + pause.toNanos()));
        }
    }

    /** Checks the selected members now, on any thread. An unreachable member is no rejection. */
    List<LoginRejection> check(Predicate<String> selected) {
        PostgresConfig config = installation.get().config();
        List<LoginRejection> found = new ArrayList<>();
        if (selected.test(installation.get().memberName())) {
            checkOwnServer(config).ifPresent(found::add);
        }
        for (Member server : servers().stream().filter(it -> selected.test(it.name())).toList()) {
            String url = server.connUrl().orElseThrow();
            String role = LoginRejection.REPLICATION;
            try {
                Sql.replication(
                                Addresses.remote(config, url, config.replication()),
                                Sql.REPLICATION_CHECK)
                        .close();
                if (config.usePgRewind()) {
                    role = "rewind";
                    try (Connection source =
                            Sql.regularMonitor(
                                    Addresses.remote(config, url, Addresses.rewind(config)))) {
                        RewindPrivileges.require(source);
                    }
                }
            } catch (SQLException e) {
                log.debug("the {} login to {} failed: {}", role, server.name(), SqlErrors.text(e));
                if (SqlErrors.loginRejected(e)
                        || !role.equals(LoginRejection.REPLICATION) && outlastsFailover(e)) {
                    found.add(
                            new LoginRejection(
                                    installation.get().memberName(),
                                    server.name(),
                                    role,
                                    SqlErrors.text(e)));
                }
            }
        }
        return found;
    }

    /** The daemon's open connection hides a lockout until PostgreSQL restarts. */
    private Optional<LoginRejection> checkOwnServer(PostgresConfig config) {
        String me = installation.get().memberName();
        String role = LoginRejection.SUPERUSER;
        try {
            Sql.monitor(installation.get().login()).close();
            role = LoginRejection.LOCAL_REPLICATION;
            Sql.replication(Addresses.localReplication(config)).close();
            return Optional.empty();
        } catch (SQLException e) {
            log.debug("the {} login to this member failed: {}", role, SqlErrors.text(e));
            return SqlErrors.loginRejected(e)
                    ? Optional.of(new LoginRejection(me, me, role, SqlErrors.text(e)))
                    : Optional.empty();
        }
    }

    /**
     * An error such as that of a login trigger or of a missing library. A lack of resources (class
     * 53) is the other member's own problem, and a trigger can write (class 25) after a promotion.
     */
    private static boolean outlastsFailover(SQLException failure) {
        return SqlErrors.isServerFault(failure) && !failure.getSQLState().matches("(53|25)...");
    }

    private List<Member> servers() {
        return dcs.view().map(this::servers).orElse(List.of());
    }

    /** The leader, and the standbys that could take over with the rules that they have now. */
    private List<Member> servers(ClusterView view) {
        String me = installation.get().memberName();
        PostgresConfig config = installation.get().config();
        boolean sameRules = config.pgHba(Role.PRIMARY).equals(config.pgHba(Role.REPLICA));
        if (view.members().getOrDefault(me, Member.named(me)).tags().nostream()) {
            return List.of();
        }
        return view.members().values().stream()
                .filter(it -> !it.name().equals(me) && it.isRunning() && it.connUrl().isPresent())
                .filter(it -> view.isLeader(it.name()) || sameRules && !it.tags().nofailover())
                .toList();
    }
}
