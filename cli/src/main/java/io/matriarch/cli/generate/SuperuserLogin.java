package io.matriarch.cli.generate;

import io.matriarch.engine.config.Credentials;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** How the superuser of a generated cluster logs in from the admin host. */
public final class SuperuserLogin {
    private SuperuserLogin() {}

    /** Empty unless the file is the {@code matriarchctl.yml} beside a {@code cluster.yml}. */
    public static Optional<Credentials> of(Path ctlConfig) {
        return ClusterDirectory.caBeside(ctlConfig).map(ca -> login(ctlConfig, ca.toString()));
    }

    private static Credentials login(Path ctlConfig, String ca) {
        Path source = ctlConfig.resolveSibling(ClusterSpecFile.NAME);
        Map<String, Object> settings =
                ClusterSpecFile.read(source, Set.of(), warning -> {}).settings();
        String pem = ctlConfig.resolveSibling(ClusterConfigs.CTL_PEM).toString();
        Map<String, String> login =
                new HashMap<>(
                        Map.of(
                                "sslmode",
                                "verify-full",
                                "sslrootcert",
                                ca,
                                "sslcert",
                                pem,
                                "sslkey",
                                pem));
        for (String key : List.of("username", "password")) {
            NewClusterSettings.valueAt(settings, "postgresql.authentication.superuser." + key)
                    .ifPresent(value -> login.put(key, value.toString()));
        }
        return new Credentials(login);
    }
}
