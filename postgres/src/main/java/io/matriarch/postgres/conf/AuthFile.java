package io.matriarch.postgres.conf;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.Role;
import java.util.List;

/** The two files that control client authentication. */
enum AuthFile {
    HBA("pg_hba", "hba_file"),
    IDENT("pg_ident", "ident_file");

    private final String setting;
    private final String parameter;

    AuthFile(String setting, String parameter) {
        this.setting = setting;
        this.parameter = parameter;
    }

    /** The Matriarch setting that holds its lines. */
    String setting() {
        return "postgresql." + setting;
    }

    /** The PostgreSQL parameter that holds its path. */
    String parameter() {
        return parameter;
    }

    String fileName() {
        return setting + ".conf";
    }

    /** Empty if the file is not managed. */
    List<String> rules(PostgresConfig config, Role role) {
        return this == HBA ? config.pgHba(role) : config.pgIdent(role);
    }
}
