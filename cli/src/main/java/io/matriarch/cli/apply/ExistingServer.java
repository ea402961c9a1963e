package io.matriarch.cli.apply;

import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostRequest;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.host.TakeoverRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A running PostgreSQL server that is to become the first primary.
 *
 * @param draft what {@code matriarch --generate-config} has written for it
 * @param parameters the rows of {@code pg_settings}
 * @param secrets the stored password of each role; empty text if it has none
 * @param tablespaces their directories
 * @param slots the physical replication slots
 */
public record ExistingServer(
        ConfigFile draft,
        boolean standby,
        Map<String, Parameter> parameters,
        Map<String, String> secrets,
        List<String> tablespaces,
        List<String> slots) {
    static final String SUPERUSER = "postgres";

    /** The draft ends with rules of its own, for replication and for the superuser. */
    private static final int ADDED_RULES = 2;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String CATALOG =
            """
            SELECT jsonb_build_object(
              'standby', pg_is_in_recovery(),
              'parameters', (SELECT jsonb_object_agg(lower(name), jsonb_build_object(
                 'setting', CASE source WHEN 'client' THEN boot_val ELSE setting END,
                 'type', vartype, 'unit', unit, 'hidden', source = 'client')) FROM pg_settings),
              'secrets', (SELECT jsonb_object_agg(rolname, coalesce(rolpassword, '')) FROM pg_authid WHERE rolname IN (%s)),
              'slots', (SELECT jsonb_agg(slot_name) FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary),
              'tablespaces', (SELECT jsonb_agg(place) FROM pg_tablespace, pg_tablespace_location(oid) place WHERE place LIKE '/%%'));""";

    /**
     * @param hidden the session has set the parameter, so the setting is only its default
     */
    public record Parameter(String setting, String type, String unit, boolean hidden) {}

    /** The JSON of the query. */
    public record Catalog(
            boolean standby,
            Map<String, Parameter> parameters,
            Map<String, String> secrets,
            List<String> tablespaces,
            List<String> slots) {}

    /** Reads the server of this member over SSH. */
    public static ExistingServer read(
            ClusterSpec cluster, ClusterNode member, Surroundings.Nap nap) {
        try (SshConnections connections = SshConnections.of(cluster, List.of(), nap)) {
            return read(new Ssh(connections, cluster, TIMEOUT), member, TakeoverSettings.ROLES);
        } catch (StepFailure e) {
            throw new CtlError(
                    "Could not read the server of %s at %s"
                            .formatted(member.name(), e.getMessage()),
                    e);
        }
    }

    /**
     * @param roles whose passwords are needed
     */
    static ExistingServer read(Ssh ssh, ClusterNode member, Collection<String> roles) {
        ConfigFile draft =
                ConfigFile.of(
                        Fact.CONFIG.in(
                                ssh.call(
                                        member.host(),
                                        new TakeoverRequest.DescribeServer(
                                                member.ports().postgres()))));
        String query =
                CATALOG.formatted(
                        roles.stream().map(LeaderSql::literal).collect(Collectors.joining(", ")));
        HostRequest request =
                new MemberRequest.Sql(
                        query,
                        draft.get("postgresql.bin_dir"),
                        draft.get("postgresql.data_dir"),
                        member.host(),
                        SUPERUSER,
                        List.of());
        Catalog catalog =
                DocumentCodec.parse(Catalog.class, Fact.ROWS.in(ssh.call(member.host(), request)))
                        .orElseThrow();
        return new ExistingServer(
                draft,
                catalog.standby(),
                catalog.parameters(),
                catalog.secrets(),
                catalog.tablespaces(),
                catalog.slots());
    }

    /** Empty text for an unknown parameter. */
    String setting(String name) {
        return parameters.containsKey(name) ? parameters.get(name).setting() : "";
    }

    /** The server's value, for people, unless it means the same as this one. */
    Optional<String> differenceTo(String name, String value) {
        Parameter now = parameters.get(name.toLowerCase(Locale.ROOT));
        Optional<String> written =
                Stream.of(Node.PARAMETERS, DynamicSettings.PREFIX + Node.PARAMETERS)
                        .map(section -> draft.settings().get(section + name))
                        .filter(Objects::nonNull)
                        .map(Words::guc)
                        .findFirst();
        if (now == null || now.hidden() && written.isPresent()) {
            return Optional.of(written.orElse("(not set)")).filter(old -> !old.equals(value));
        }
        return value.equals(now.setting())
                        || PostgresParameters.same(value, now.setting(), now.type(), now.unit())
                ? Optional.empty()
                : Optional.of(PostgresParameters.display(now.setting(), now.type(), now.unit()));
    }

    /** The lines of its pg_hba.conf. */
    List<String> accessRules() {
        List<String> rules = draft.list("postgresql.pg_hba");
        return rules.subList(0, rules.size() - ADDED_RULES);
    }

    /** Whether the superuser has a password, which clients may use. */
    public boolean hasSuperuserPassword() {
        return !secrets.getOrDefault(SUPERUSER, "").isEmpty();
    }

    /** Hides the passwords. */
    @Override
    public String toString() {
        return draft.get("postgresql.data_dir");
    }
}
