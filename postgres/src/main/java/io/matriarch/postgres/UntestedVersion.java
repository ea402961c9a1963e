package io.matriarch.postgres;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.server.Installation;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once for each major version of PostgreSQL that is newer than the tested ones. */
final class UntestedVersion {
    private static final Logger log = LoggerFactory.getLogger(UntestedVersion.class);

    private final Supplier<Installation> installation;
    private int warnedOfMajor;

    UntestedVersion(Supplier<Installation> installation) {
        this.installation = installation;
    }

    void warn() {
        int major = installation.get().directory().major();
        if (PostgresFeature.SUPPORTED.isIn(major)
                && !PostgresFeature.TESTED.isIn(major)
                && major != warnedOfMajor) {
            warnedOfMajor = major;
            log.warn(
                    "PostgreSQL {} is untested: this release of Matriarch was tested up to version"
                            + " {}; upgrade Matriarch, or test a failover before you rely on it",
                    major,
                    PostgresFeature.TESTED.last());
        }
    }
}
