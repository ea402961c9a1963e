package com.example.matriarch.sql;

import io.matriarch.dcs.library.CasDcs;
import io.matriarch.dcs.library.Hosts;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Opens a database for the section {@code sql}. */
public final class SqlProvider implements DcsProvider {
    @Override
    public String name() {
        return "sql";
    }

    @Override
    public Set<String> sectionKeys() {
        return Set.of(
                "hosts database schema user password sslmode sslrootcert sslcert sslkey"
                        .split(" "));
    }

    @Override
    public Dcs open(DcsConfig config, DcsListener listener) {
        String schema = config.section().text("schema").orElse("matriarch");
        if (!schema.matches("[a-z_][a-z0-9_]{0,62}")) {
            throw new DcsException.Misconfigured(
                    "sql.schema must have only lower-case letters, digits and underscores");
        }
        SqlStore store = new SqlStore(new Connections(config.section()), '"' + schema + '"');
        return CasDcs.open(store, config, listener);
    }

    /** With {@code verify-full}, the server's certificate would not match a proxy's address. */
    @Override
    public Optional<Section> rerouted(Section section, UnaryOperator<InetSocketAddress> proxy) {
        return section.text("sslmode").equals(Optional.of("verify-full"))
                ? Optional.empty()
                : Optional.of(Hosts.rerouted(section, "hosts", proxy));
    }
}
