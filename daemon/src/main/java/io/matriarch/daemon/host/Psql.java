package io.matriarch.daemon.host;

import io.matriarch.engine.host.MemberRequest;
import io.matriarch.postgres.server.PostmasterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs statements with psql, which unlike this process can log in as the server's owner.
 *
 * @param keyPair the member's client certificate
 */
record Psql(MemberRequest.Sql request, Path keyPair) {
    /** The statements can have passwords, so nothing may log them. */
    private static final String OPTIONS =
            "-c standard_conforming_strings=on -c default_transaction_read_only=off -c search_path=pg_catalog"
                    + " -c log_statement=none -c log_min_duration_statement=-1 -c log_min_error_statement=log"
                    + " -c pg_stat_statements.track_utility=off -c pgaudit.log=none";

    /** Returns the rows, with a bar between the columns. */
    String run() throws IOException {
        Path data = Path.of(request.dataDir());
        PostmasterFile server =
                PostmasterFile.read(data)
                        .orElseThrow(() -> new IOException("PostgreSQL is not running"));
        List<Program> logins = new ArrayList<>();
        if (!server.sockets().isEmpty()) {
            logins.add(
                    psql(server.sockets(), server.port(), Map.of())
                            .as(Files.getOwner(data).getName()));
        }
        for (String password : request.passwords()) {
            Map<String, String> login = new HashMap<>(Map.of("PGPASSWORD", password));
            if (Files.isReadable(keyPair)) {
                login.putAll(
                        Map.of("PGSSLCERT", keyPair.toString(), "PGSSLKEY", keyPair.toString()));
            }
            logins.add(psql(request.host(), server.port(), login));
        }
        String errors = "";
        for (Program login : logins) {
            Program.Result result = login.run();
            errors = result.errors();
            if (result.ok()) {
                return result.output().substring(result.output().indexOf('\n') + 1);
            }
            // A statement may have run. The exit code is the same as for a failed login.
            if (!result.output().isEmpty()) {
                throw new IOException(errors);
            }
        }
        throw new IOException("could not log in to PostgreSQL: " + errors);
    }

    private Program psql(String host, int port, Map<String, String> login) {
        Map<String, String> variables = new HashMap<>(login);
        variables.putAll(
                Map.of(
                        "PGUSER", request.user(),
                        "PGDATABASE", "postgres",
                        "PGCLIENTENCODING", "UTF8",
                        "PGCONNECT_TIMEOUT", "10",
                        "PGOPTIONS", OPTIONS));
        return Program.of(Program.in(request.binDir(), "psql"), "-h", host, "-p", "" + port)
                .with(
                        List.of(
                                "-XqAtw",
                                "-f",
                                "-",
                                "-v",
                                "ON_ERROR_STOP=1",
                                "-v",
                                "VERBOSITY=terse"))
                .reading("\\echo connected\n" + request.statements() + "\n", variables);
    }
}
