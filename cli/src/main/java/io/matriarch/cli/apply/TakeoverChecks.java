package io.matriarch.cli.apply;

import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.Passwords;
import io.matriarch.cli.generate.SettingText;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.TakeoverRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Shows what a takeover changes on the existing server, and refuses what would fail. Pure.
 *
 * @param tablespaces what each member has of their directories
 */
record TakeoverChecks(
        Facts facts, Node node, ExistingServer server, Map<Node, Map<String, String>> tablespaces)
        implements SectionPlanner {
    private static final List<String> ROLES = List.of("superuser", "replication", "rewind");

    /** For a run that takes nothing over, or could not read the server for this reason. */
    private record NoServer(Optional<String> reason) implements SectionPlanner {
        @Override
        public void check(ApplyPlan plan) {
            reason.ifPresent(plan.obstacles::add);
        }
    }

    static SectionPlanner survey(Ssh ssh, Facts facts) {
        Optional<Node> found =
                facts.takeover()
                        .filter(
                                node ->
                                        node.host().has(Fact.FOREIGN_SERVER)
                                                || !node.hasTakenOver());
        if (found.isEmpty()) {
            return new NoServer(Optional.empty());
        }
        Node node = found.get();
        try {
            ExistingServer server =
                    ExistingServer.read(
                            ssh,
                            node.spec(),
                            ROLES.stream().map(role -> login(node, role, "username")).toList());
            Map<Node, Map<String, String>> tablespaces = new LinkedHashMap<>();
            for (Node member : facts.nodes()) {
                if (member.host().has(Fact.VERSION)) {
                    tablespaces.put(
                            member,
                            ssh.call(
                                    member.spec().host(),
                                    new TakeoverRequest.CheckTablespaces(
                                            directories(facts, server))));
                }
            }
            return new TakeoverChecks(facts, node, server, tablespaces);
        } catch (StepFailure e) {
            return new NoServer(
                    Optional.of(
                            "could not read the server of %s at %s"
                                    .formatted(node.name(), e.getMessage())));
        }
    }

    /** A restore puts each tablespace beside its directory. */
    private static List<String> directories(Facts facts, ExistingServer server) {
        boolean restores = facts.files().cluster().section(BackupSection.class).isPresent();
        return server.tablespaces().stream()
                .flatMap(it -> restores ? Stream.of(it, it + ".restore") : Stream.of(it))
                .toList();
    }

    private static String login(Node node, String role, String key) {
        return node.wanted().get("postgresql.authentication.%s.%s".formatted(role, key));
    }

    @Override
    public void check(ApplyPlan plan) {
        if (server.standby()) {
            plan.refuse("the server of %s is a standby; take over its primary", node.name());
        }
        ROLES.forEach(
                role ->
                        checkRole(
                                login(node, role, "username"),
                                login(node, role, "password"),
                                plan));
        tablespaces.forEach(
                (member, found) ->
                        Fact.ERROR
                                .in(found)
                                .lines()
                                .forEach(error -> plan.refuse("%s: %s", member.name(), error)));
        Map<String, String> parameters = node.firstParameters();
        parameters.forEach(
                (name, value) ->
                        server.differenceTo(name, value)
                                .ifPresent(
                                        old ->
                                                show(
                                                        SettingText.change(
                                                                name,
                                                                Optional.of(shown(old)),
                                                                Optional.of(shown(value))),
                                                        plan)));
        showRules("pg_hba", server.accessRules(), plan);
        showRules("pg_ident", server.draft().list("postgresql.pg_ident"), plan);
        checkCertificate(parameters.getOrDefault("ssl_cert_file", ""), plan);
        if (StrictMode.isSynchronous(facts.dynamic())) {
            show(
                    "synchronous_standby_names: %s -> the standbys that have caught up"
                            .formatted(shown(server.setting("synchronous_standby_names"))),
                    plan);
        }
        if (Words.on(node.wanted().get("postgresql.auto_tune"))) {
            plan.warn(
                    "auto_tune changes each memory parameter that cluster.yml does not set, such as shared_buffers");
        }
        if (!node.host().has(Fact.BOOT_CONFLICT) && !node.hasTakenOver()) {
            plan.warn(
                    "found no unit of PostgreSQL's packages that starts this server at boot; if anything else does, disable that");
        }
    }

    private static String shown(String value) {
        return value.isEmpty() ? "''" : value;
    }

    private void show(String change, ApplyPlan plan) {
        plan.changes.put(change, new ArrayList<>(List.of(node.name())));
    }

    private void checkRole(String role, String password, ApplyPlan plan) {
        String secret = server.secrets().get(role);
        if (role.isEmpty() || password.isEmpty()) {
            return;
        }
        if (secret == null || secret.isEmpty()) {
            show(
                    (secret == null ? "new role \"%s\"" : "the role \"%s\" gets a password")
                            .formatted(role),
                    plan);
        } else if (!RolePasswords.matches(role, password, secret)) {
            plan.refuse(
                    "the role \"%s\" has a password, which clients may use, and this directory has another one; put the role's password into %s",
                    role, Passwords.FILE);
        }
    }

    /** Without a list, the members keep the server's file. */
    private void showRules(String file, List<String> now, ApplyPlan plan) {
        Stream.of("postgresql." + file, DynamicSettings.PREFIX + "postgresql." + file)
                .filter(node.wanted().settings()::containsKey)
                .map(node.wanted()::list)
                .findFirst()
                .filter(rules -> !rules.equals(now))
                .ifPresent(
                        rules ->
                                show(
                                        SettingText.change(
                                                file, Optional.of(now), Optional.of(rules)),
                                        plan));
    }

    /** No client can verify the certificate that Debian's package has made for itself. */
    private void checkCertificate(String wanted, ApplyPlan plan) {
        String now = server.setting("ssl_cert_file");
        if (Words.on(server.setting("ssl")) && !now.equals(wanted) && !now.contains("snakeoil")) {
            plan.edits.add(
                    "the server's certificate %s is replaced, so clients that verify it could not connect; add %s to the CAs that they trust, and their name for the server to client_hosts, and then use --overwrite"
                            .formatted(now, ClusterConfigs.CA_CERTIFICATE));
        }
    }

    @Override
    public void beforeMembers(ApplyPlan plan) {
        tablespaces.forEach(
                (member, found) -> {
                    if (!Fact.MISSING.in(found).isEmpty()) {
                        plan.add(
                                new TakeoverSteps.CreateTablespaces(
                                        member, Fact.MISSING.in(found).lines().toList()));
                    }
                });
    }
}
