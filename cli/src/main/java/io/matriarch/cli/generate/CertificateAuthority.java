package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.tls.CertificateCheck;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/**
 * The CA of one cluster. Bouncy Castle encodes the certificates; the JDK creates keys and signs.
 */
final class CertificateAuthority {
    private static final Duration LIFETIME = Duration.ofDays(20 * 365);

    /** A member whose clock is behind the operator's must accept a new certificate. */
    private static final Duration BACKDATING = Duration.ofDays(1);

    private static final int SERIAL_BITS = 128;

    private final X509Certificate certificate;
    private final PrivateKey key;

    private CertificateAuthority(X509Certificate certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
    }

    static CertificateAuthority create(String cluster, Instant now)
            throws GeneralSecurityException, IOException {
        KeyPair keys = newKeys();
        X500Name name =
                new X500NameBuilder()
                        .addRDN(BCStyle.O, cluster)
                        .addRDN(BCStyle.CN, "Matriarch CA " + now.truncatedTo(ChronoUnit.SECONDS))
                        .build();
        X509v3CertificateBuilder draft =
                draft(name, name, keys.getPublic(), now, now.plus(LIFETIME))
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(
                                Extension.keyUsage,
                                true,
                                new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new CertificateAuthority(sign(draft, keys.getPrivate()), keys.getPrivate());
    }

    /** Empty if the key belongs to no certificate of the bundle. */
    static Optional<CertificateAuthority> find(List<X509Certificate> bundle, Path keyFile)
            throws GeneralSecurityException, IOException {
        PrivateKey key = Pem.key(keyFile);
        for (X509Certificate certificate : bundle) {
            if (Pem.matches(key, certificate)) {
                return Optional.of(new CertificateAuthority(certificate, key));
            }
        }
        return Optional.empty();
    }

    /**
     * Whether the file has a key and a certificate of this CA for these hosts, which lasts a while.
     */
    boolean hasIssued(Path file, List<String> hosts, Instant now) {
        try {
            X509Certificate issued = CertificateCheck.ofKeyPair(file, file, Optional.empty());
            issued.verify(certificate.getPublicKey());
            Set<Object> names =
                    Optional.ofNullable(issued.getSubjectAlternativeNames())
                            .orElse(List.of())
                            .stream()
                            .filter(name -> name.get(0).equals(GeneralName.dNSName))
                            .map(name -> name.get(1))
                            .collect(Collectors.toSet());
            return names.equals(Set.copyOf(hosts)) && !CertificateCheck.expiresSoon(issued, now);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            // The file is missing, damaged or from another CA.
            return false;
        }
    }

    X509Certificate certificate() {
        return certificate;
    }

    static String pem(List<X509Certificate> bundle) throws GeneralSecurityException, IOException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : bundle) {
            text.append(pem("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    String keyPem() throws IOException {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    /**
     * Returns a new certificate and its new key, as PEM.
     *
     * @param hosts empty for a certificate that only a client can use
     */
    String issue(String name, List<String> hosts, Instant now, Instant expiry)
            throws GeneralSecurityException, IOException {
        Instant limit = certificate.getNotAfter().toInstant();
        if (expiry.isAfter(limit)) {
            throw new CtlError(
                    "The CA expires at "
                            + limit
                            + ", before the new certificates would; lower --days");
        }
        KeyPair keys = newKeys();
        X500Name issuer = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        X500Name subject = new X500NameBuilder().addRDN(BCStyle.CN, name).build();
        X509v3CertificateBuilder draft =
                draft(issuer, subject, keys.getPublic(), now, expiry)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                        .addExtension(
                                Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(
                                Extension.authorityKeyIdentifier,
                                false,
                                new JcaX509ExtensionUtils()
                                        .createAuthorityKeyIdentifier(certificate.getPublicKey()));
        List<KeyPurposeId> purposes = new ArrayList<>(List.of(KeyPurposeId.id_kp_clientAuth));
        if (!hosts.isEmpty()) {
            purposes.add(KeyPurposeId.id_kp_serverAuth);
            draft.addExtension(Extension.subjectAlternativeName, false, alternativeNames(hosts));
        }
        draft.addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new)));
        return pem("CERTIFICATE", sign(draft, key).getEncoded())
                + pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    }

    /**
     * An IP address is repeated as a DNS name, because libpq before version 15 reads only those.
     */
    private static GeneralNames alternativeNames(List<String> hosts) {
        List<GeneralName> names = new ArrayList<>();
        for (String host : hosts) {
            names.add(
                    new GeneralName(
                            IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                            host));
        }
        hosts.stream()
                .filter(IPAddress::isValid)
                .forEach(host -> names.add(new GeneralName(GeneralName.dNSName, host)));
        return new GeneralNames(names.toArray(GeneralName[]::new));
    }

    private static X509v3CertificateBuilder draft(
            X500Name issuer, X500Name subject, PublicKey key, Instant now, Instant expiry)
            throws GeneralSecurityException, IOException {
        BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        serial,
                        Date.from(now.minus(BACKDATING)),
                        Date.from(expiry),
                        subject,
                        key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate sign(X509v3CertificateBuilder draft, PrivateKey key)
            throws GeneralSecurityException {
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(
                            draft.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static String pem(String type, byte[] der) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(type, der));
        }
        return text.toString();
    }
}
