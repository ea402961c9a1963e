package io.matriarch.postgres.restore;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.bootstrap.RestoredRoles;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.postgres.wal.PreparedTransactions;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks the incoming data while the primary still serves. Its server must be settled. */
record CutoverCheck(SideServer incoming) {
    /** Sentences about where the data ends, and what it will do when it starts. */
    List<String> effects() throws IOException, SQLException {
        return effects(preparedTransactions());
    }

    private List<String> effects(List<String> prepared) throws IOException, SQLException {
        List<String> notes = new ArrayList<>();
        RestoredCopy.unpromoted(incoming).ifPresent(copy -> notes.add(copy.describeEnd()));
        notes.addAll(new StartupEffects(incoming).list(prepared));
        return notes;
    }

    /**
     * Returns the effects and the changes of roles, and fails if the data could not start.
     *
     * @param config what the data will run with
     */
    List<String> run(PostgresConfig config) throws IOException, SQLException {
        List<String> prepared = preparedTransactions();
        requireRoomFor(prepared, config);
        List<String> notes = effects(prepared);
        if (incoming.acceptsLogins()) {
            checkRoles(config).ifPresent(notes::add);
        }
        return notes;
    }

    private List<String> preparedTransactions() throws IOException {
        return PreparedTransactions.of(
                incoming.major(),
                incoming.data(),
                SideTimelines.newest(incoming.data()),
                Lsn.parse(incoming.control().get("Latest checkpoint's REDO location")),
                RestoredCopy.unpromoted(incoming).flatMap(RestoredCopy::position));
    }

    private void requireRoomFor(List<String> prepared, PostgresConfig config) throws IOException {
        String limit =
                PostgresParameters.forVersion(
                                config,
                                incoming.major(),
                                incoming.programs().installation().get().setup().scope(),
                                Role.PRIMARY)
                        .getOrDefault("max_prepared_transactions", "0");
        if (limit.matches("\\d{1,9}") && Integer.parseInt(limit) < prepared.size()) {
            throw new IOException(
                    "the %s data would not start, because it has prepared transactions; raise max_prepared_transactions from %s to %d with matriarchctl edit-config, or in %s if the DCS has no cluster"
                            .formatted(
                                    incoming.set().text(),
                                    limit,
                                    prepared.size(),
                                    incoming.data().resolve("patroni.dynamic.json")));
        }
    }

    private Optional<String> checkRoles(PostgresConfig config) throws IOException {
        try (Connection connection = incoming.connect()) {
            Set<String> roles = new MemberRoles(incoming.directory()).outdatedIn(connection);
            roles.addAll(RestoredRoles.lockedOut(connection, config));
            return StartupEffects.note(
                    "The cutover updates these roles, so that the members and the poolers can log in",
                    roles);
        } catch (SQLException e) {
            return Optional.of("Could not check the roles: " + SqlErrors.text(e) + ".");
        }
    }
}
