package io.matriarch.cli.generate;

import java.util.Map;
import java.util.Optional;

/**
 * The certificate that a pooler presents to its clients. Both paths are on the pooler's host.
 *
 * @param file the certificate, as PEM
 * @param keyFile its private key, which can be in the same file
 */
public record PoolerCertificate(String file, String keyFile) {
    private static final String PARAMETERS = "postgresql.parameters.";

    /** Whether the path is absolute, and needs no quoting in the file of either pooler. */
    public static boolean isValidPath(String path) {
        return path.matches("/[^'\\\\\\s\\p{Cntrl}]+");
    }

    /**
     * The certificate of PostgreSQL, if the configuration is that of a member. Empty if a pooler
     * cannot use it: a relative path is in the data directory, and a pooler has no passphrase.
     */
    public static Optional<PoolerCertificate> ofMember(Map<String, Object> config) {
        String file = text(config, PARAMETERS + "ssl_cert_file");
        String keyFile = text(config, PARAMETERS + "ssl_key_file");
        boolean usable =
                isOn(config, PARAMETERS + "ssl")
                        && isValidPath(file)
                        && isValidPath(keyFile)
                        && text(config, PARAMETERS + "ssl_passphrase_command").isEmpty();
        return usable ? Optional.of(new PoolerCertificate(file, keyFile)) : Optional.empty();
    }

    /** The CA with which a member verifies the others, unless it also accepts them without TLS. */
    public static Optional<String> caOfMember(Map<String, Object> config) {
        String login = "postgresql.authentication.replication.";
        return Optional.of(text(config, login + "sslrootcert"))
                .filter(file -> file.startsWith("/"))
                .filter(any -> text(config, login + "sslmode").matches("require|verify-.*"));
    }

    private static boolean isOn(Map<String, Object> config, String path) {
        return text(config, path).matches("(?i)on|true|yes|1");
    }

    private static String text(Map<String, Object> config, String path) {
        return NewClusterSettings.valueAt(config, path).map(Object::toString).orElse("");
    }
}
