package io.matriarch.daemon.wiring;

import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.tls.CertificateCheck;
import io.matriarch.spi.Section;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The TLS files that one part of a member loads together.
 *
 * @param key empty if the daemon cannot check it
 */
record TlsFileSet(
        Purpose purpose,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<String> password,
        Optional<Path> ca) {
    /** What the files are used for. */
    enum Purpose {
        REST_SERVER("the REST API"),
        REST_CLIENT("requests to other members"),
        POSTGRES("PostgreSQL"),
        RAFT("embedded Raft");

        final String title;

        Purpose(String title) {
            this.title = title;
        }
    }

    /** The sets that a member's configuration names. Reads no file. */
    static List<TlsFileSet> of(LocalConfig config, PostgresConfig postgres) {
        List<TlsFileSet> sets = new ArrayList<>();
        RestApiConfig rest = config.restapi().orElseThrow();
        if (rest.certFile().isPresent()) {
            sets.add(
                    of(
                            Purpose.REST_SERVER,
                            rest.certFile(),
                            rest.keyFile(),
                            rest.keyFilePassword(),
                            rest.caFile()));
        }
        CtlConfig ctl = config.ctl();
        // Without a client certificate, a member does not use the CA.
        if (ctl.certFile().isPresent()) {
            sets.add(
                    of(
                            Purpose.REST_CLIENT,
                            ctl.certFile(),
                            ctl.keyFile(),
                            ctl.keyFilePassword(),
                            ctl.caCert()));
        }
        if (Words.on(postgres.parameters().get("ssl"))) {
            sets.add(ofPostgres(postgres.parameters()));
        }
        Section dcs = config.dcs();
        if (dcs.name().equals("raft")) {
            sets.add(
                    of(
                            Purpose.RAFT,
                            dcs.text("certfile").or(() -> dcs.text("cert")),
                            dcs.text("keyfile").or(() -> dcs.text("key")),
                            Optional.empty(),
                            dcs.text("cafile").or(() -> dcs.text("cacert"))));
        }
        return sets.stream().filter(set -> set.certificate.isPresent()).toList();
    }

    private static TlsFileSet of(
            Purpose purpose,
            Optional<String> certificate,
            Optional<String> key,
            Optional<String> password,
            Optional<String> ca) {
        return new TlsFileSet(
                purpose,
                certificate.map(Path::of),
                key.or(() -> certificate).map(Path::of),
                password,
                ca.map(Path::of));
    }

    /**
     * Relative paths are left out: a clone or a rewind replaces the files in the data directory.
     */
    private static TlsFileSet ofPostgres(Map<String, String> parameters) {
        Function<String, Optional<Path>> file =
                name ->
                        Optional.ofNullable(parameters.get(name))
                                .map(Path::of)
                                .filter(Path::isAbsolute);
        boolean encrypted = !parameters.getOrDefault("ssl_passphrase_command", "").isEmpty();
        return new TlsFileSet(
                Purpose.POSTGRES,
                file.apply("ssl_cert_file"),
                file.apply("ssl_key_file").filter(key -> !encrypted),
                Optional.empty(),
                file.apply("ssl_ca_file"));
    }

    List<Path> files() {
        return Stream.of(certificate, key, ca).flatMap(Optional::stream).toList();
    }

    /**
     * Reads the certificates whose expiry matters.
     *
     * @throws IllegalArgumentException if the files cannot be used together
     */
    Map<Path, X509Certificate> read() {
        Map<Path, X509Certificate> found = new TreeMap<>();
        ca.ifPresent(file -> found.put(file, CertificateCheck.ofCaBundle(file)));
        certificate.ifPresent(
                file ->
                        found.put(
                                file,
                                key.isPresent()
                                        ? CertificateCheck.ofKeyPair(file, key.get(), password)
                                        : CertificateCheck.ofChain(file)));
        return found;
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return purpose.title;
    }
}
