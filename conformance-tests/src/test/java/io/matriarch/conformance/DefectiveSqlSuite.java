package io.matriarch.conformance;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Section;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The sample's own test setup with a patched provider. Each thread has its own PostgreSQL server.
 */
class DefectiveSqlSuite extends DcsConformance {
    // JUnit creates the instances, so these cannot be passed to a constructor.
    private static final ThreadLocal<DcsConformance> SETUP = new ThreadLocal<>();
    private static final ThreadLocal<DcsProvider> PROVIDER = new ThreadLocal<>();

    private final DcsConformance setup = SETUP.get();
    private final DcsProvider provider = PROVIDER.get();

    /** Selects the backend for this thread, and lets it create its tables and functions. */
    static void use(SqlSample original, SqlSample patched) throws Exception {
        if (SETUP.get() == null) {
            SETUP.set(
                    (DcsConformance)
                            ReflectionSupport.newInstance(original.load("SqlConformanceTest")));
        }
        PROVIDER.set((DcsProvider) ReflectionSupport.newInstance(patched.load("SqlProvider")));
        Section section = SETUP.get().section();
        try (Connection connection =
                        DriverManager.getConnection(
                                "jdbc:postgresql://"
                                        + section.text("hosts").orElseThrow()
                                        + "/postgres",
                                section.text("user").orElseThrow(),
                                section.text("password").orElseThrow());
                Statement statement = connection.createStatement()) {
            statement.execute("DROP SCHEMA IF EXISTS matriarch CASCADE");
        }
        try (Dcs dcs =
                Opening.open(
                        PROVIDER.get(),
                        section,
                        Optional.empty(),
                        DcsSettings.defaults(),
                        hint -> {})) {
            dcs.read(Opening.SCOPE, Opening.within(60));
        }
    }

    @Override
    protected DcsProvider provider() {
        return provider;
    }

    @Override
    protected Section section() {
        return setup.section();
    }

    @Override
    protected StoreControl control() {
        return setup.control();
    }

    @Override
    protected Duration ttl() {
        return setup.ttl();
    }

    @Override
    protected int historyCount() {
        return 10;
    }

    @Override
    protected String reportName() {
        return "sql-with-defects";
    }
}
