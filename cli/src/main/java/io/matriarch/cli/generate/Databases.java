package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.config.value.EncodedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The section {@code databases}. Each owner's password is in a file of the cluster's directory.
 *
 * @param renewed the owners who get a new password in this run
 * @param reset the owners who get the password of their file in this run
 */
public record Databases(List<Database> entries, Set<String> renewed, Set<String> reset)
        implements Section {
    /** A database, and the role that owns it. */
    public record Database(String name, String owner) {
        /** PostgreSQL would cut a longer name. */
        private static final int NAME_BYTES = 63;

        public Database {
            for (String text : List.of(name, owner)) {
                if (!text.matches("\\P{Cntrl}+")
                        || text.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES) {
                    throw new CtlError(
                            "Invalid name %s for a database or its owner; use 1 to 63 bytes, and no control character"
                                    .formatted(Json.compact(text)));
                }
            }
            boolean reserved = name.matches("template[01]|postgres");
            if (reserved || owner.matches("pg_.*|public|none")) {
                throw new CtlError(
                        "Cannot create the %s \"%s\": PostgreSQL reserves that name; choose another"
                                .formatted(
                                        reserved ? "database" : "role", reserved ? name : owner));
            }
        }

        /** Parses {@code NAME} or {@code NAME=OWNER}. */
        public static Database parse(String argument) {
            String[] parts = argument.split("=", 2);
            return new Database(parts[0], parts[parts.length - 1]);
        }
    }

    static Databases read(SpecMapping file) {
        List<?> items = file.required("databases", List.class);
        return new Databases(
                items.stream().map(item -> entry(file, item)).toList(), Set.of(), Set.of());
    }

    private static Database entry(SpecMapping file, Object item) {
        if (item instanceof String name) {
            return new Database(name, name);
        }
        if (!(item instanceof Map<?, ?> map)) {
            throw file.error(
                    "databases",
                    "must have entries such as {name: app, owner: app}; put a name that is a number in quotes");
        }
        SpecMapping fields =
                file.nested("databases", "a database", Json.keyed(map)).allowing("name owner");
        String name = fields.required("name", String.class);
        return new Database(name, fields.optional("owner", String.class).orElse(name));
    }

    /** The cluster in which the passwords of these owners are set. */
    public static ClusterSpec renewing(
            ClusterSpec cluster, Set<String> renewed, Set<String> reset) {
        List<String> known =
                cluster.section(Databases.class).map(Databases::owners).orElse(List.of());
        if (!known.containsAll(renewed) || !known.containsAll(reset)) {
            throw new CtlError(
                    (known.containsAll(renewed) ? "--reset-password" : "--new-password")
                            + " needs the owner of a database in cluster.yml, which has "
                            + (known.isEmpty() ? "none" : String.join(", ", known)));
        }
        return cluster.with(
                cluster.sections().stream()
                        .map(
                                it ->
                                        it instanceof Databases old
                                                ? new Databases(old.entries, renewed, reset)
                                                : it)
                        .toList());
    }

    public List<String> owners() {
        return entries.stream().map(Database::owner).distinct().toList();
    }

    @Override
    public Map<String, Object> document() {
        return Map.of("databases", entries.stream().map(Databases::item).toList());
    }

    private static Object item(Database database) {
        return database.owner().equals(database.name())
                ? database.name()
                : Map.of("name", database.name(), "owner", database.owner());
    }

    @Override
    public void check(ClusterSpec cluster) {
        Set<String> names = new HashSet<>();
        for (Database database : entries) {
            if (!names.add(database.name())) {
                throw new CtlError(
                        "The database \"%s\" is listed twice".formatted(database.name()));
            }
        }
        ConfigText.flat(cluster.settings())
                .forEach(
                        (path, role) -> {
                            if (path.matches("postgresql\\.authentication\\.\\w+\\.username")
                                    && owners().contains(role)) {
                                throw new CtlError(
                                        "The role \"%s\" cannot own a database, because the daemons use it; choose another owner"
                                                .formatted(role));
                            }
                        });
    }

    @Override
    public Map<String, String> files(Inputs inputs) throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        for (String owner : owners()) {
            Path file = inputs.directory().find(PasswordFile.name(owner));
            String text =
                    Files.exists(file) && !renewed.contains(owner)
                            ? EncodedText.readLimited(file)
                            : PasswordFile.text(owner, ClusterDefaults.newPassword());
            if (PasswordFile.password(owner, text).isEmpty()) {
                throw new CtlError(
                        "\"%s\" has no password for that role; write *:*:*:ROLE:PASSWORD, or run apply with --new-password"
                                .formatted(file));
            }
            files.put(PasswordFile.name(owner), text);
        }
        return files;
    }
}
