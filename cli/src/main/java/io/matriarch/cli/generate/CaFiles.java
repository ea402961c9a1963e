package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The CA of a cluster directory. During a replacement, {@code ca.crt} has the old CA and then the
 * new one. Each step takes effect with one rename, so it can be interrupted and repeated.
 *
 * @param signer the CA of {@code ca.key}
 * @param trusted by the members
 * @param next the CA of {@code ca-next.key}, which is trusted but does not sign yet
 * @param changes the files to write, in this order
 */
record CaFiles(
        CertificateAuthority signer,
        List<X509Certificate> trusted,
        Optional<CertificateAuthority> next,
        List<Map.Entry<String, String>> changes) {
    static final String NEXT_KEY = SecretFiles.PREFIX + "ca-next.key";

    static CaFiles create(String cluster, Instant now)
            throws GeneralSecurityException, IOException {
        CertificateAuthority ca = CertificateAuthority.create(cluster, now);
        List<X509Certificate> trusted = List.of(ca.certificate());
        return new CaFiles(
                ca,
                trusted,
                Optional.empty(),
                List.of(Map.entry(SecretFiles.CA_KEY, ca.keyPem()), bundle(trusted)));
    }

    /** Without its key, the CA can only be replaced. */
    static CaFiles read(SecretFiles secrets) throws GeneralSecurityException, IOException {
        List<X509Certificate> bundle = Pem.certificates(secrets.find(SecretFiles.CA_BUNDLE));
        Path key = secrets.find(SecretFiles.CA_KEY);
        CertificateAuthority signer =
                Files.notExists(key)
                        ? CertificateAuthority.withoutKey(bundle.getFirst())
                        : CertificateAuthority.find(bundle, key)
                                .orElseThrow(() -> new IOException("ca.key does not match ca.crt"));
        if (bundle.indexOf(signer.certificate()) > 0) {
            return new CaFiles(signer, bundle, Optional.empty(), List.of());
        }
        Path nextKey = secrets.find(NEXT_KEY);
        Optional<CertificateAuthority> next =
                Files.exists(nextKey)
                        ? CertificateAuthority.find(bundle.subList(1, bundle.size()), nextKey)
                        : Optional.empty();
        return new CaFiles(
                signer, next.isPresent() ? bundle : bundle.subList(0, 1), next, List.of());
    }

    /** The new CA signs, and the old one is still trusted. */
    boolean isSwitched() {
        return next.isEmpty() && trusted.size() > 1;
    }

    /** A step that is done already changes nothing. */
    CaFiles after(Renewal step, String cluster, Instant now)
            throws GeneralSecurityException, IOException {
        if (step == Renewal.ADD_CA && isSwitched()
                || step == Renewal.DROP_OLD_CA && next.isPresent()) {
            throw new CtlError(
                    "A replacement of the CA is unfinished; continue it with --switch-ca");
        }
        if (step == Renewal.ADD_CA && next.isEmpty()) {
            CertificateAuthority created = CertificateAuthority.create(cluster, now);
            List<X509Certificate> both = List.of(signer.certificate(), created.certificate());
            return new CaFiles(
                    signer,
                    both,
                    Optional.of(created),
                    List.of(Map.entry(NEXT_KEY, created.keyPem()), bundle(both)));
        }
        if (step == Renewal.SWITCH_CA && next.isPresent()) {
            return new CaFiles(
                    next.get(),
                    trusted,
                    Optional.empty(),
                    List.of(Map.entry(SecretFiles.CA_KEY, next.get().keyPem())));
        }
        if (step == Renewal.DROP_OLD_CA && isSwitched()) {
            List<X509Certificate> one = List.of(signer.certificate());
            return new CaFiles(signer, one, Optional.empty(), List.of(bundle(one)));
        }
        return this;
    }

    private static Map.Entry<String, String> bundle(List<X509Certificate> certificates)
            throws GeneralSecurityException, IOException {
        return Map.entry(SecretFiles.CA_BUNDLE, CertificateAuthority.pem(certificates));
    }
}
