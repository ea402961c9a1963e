package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostRequest;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.model.ClusterView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs SQL as the superuser, with psql on the leader's host. */
record LeaderSql(Ssh ssh, String host, ConfigFile installed, ConfigFile wanted) {
    /** Without a leader, it uses any running member, which can only be read. */
    static Optional<LeaderSql> of(Ssh ssh, Facts facts, Optional<ClusterView> view) {
        ConfigFile wanted = facts.wanted(facts.files().cluster().members().get(0));
        for (Node node : facts.nodes()) {
            if (view.filter(node.identity()::leads).isPresent()) {
                ConfigFile installed = node.stays() ? node.host().config() : node.wanted();
                return Optional.of(new LeaderSql(ssh, node.spec().host(), installed, wanted));
            }
        }
        if (facts.takeover().isPresent()) {
            Node node = facts.takeover().get();
            return Optional.of(new LeaderSql(ssh, node.spec().host(), node.wanted(), wanted));
        }
        return facts.hosts()
                .filter(
                        host ->
                                host.belongsTo(facts.files())
                                        && host.has(Fact.RUNNING)
                                        && !host.identity().isWitness())
                .max(Comparator.comparing(host -> view.filter(host.identity()::leads).isPresent()))
                .map(host -> new LeaderSql(ssh, host.address(), host.config(), wanted));
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Returns the rows, with a bar between the columns. Stops at the first error. */
    List<String> run(Stream<String> statements) {
        String superuser = "postgresql.authentication.superuser.";
        HostRequest request =
                new MemberRequest.Sql(
                        statements.collect(Collectors.joining(";\n", "", ";")),
                        wanted.get("postgresql.bin_dir"),
                        installed.get("postgresql.data_dir"),
                        host,
                        installed.get(superuser + "username"),
                        List.of(
                                installed.get(superuser + "password"),
                                wanted.get(superuser + "password")));
        return Fact.ROWS.in(ssh.call(host, request)).lines().toList();
    }

    void runInTransaction(Stream<String> statements) {
        run(Stream.of(Stream.of("BEGIN"), statements, Stream.of("COMMIT")).flatMap(it -> it));
    }
}
