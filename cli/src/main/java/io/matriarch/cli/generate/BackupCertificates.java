package io.matriarch.cli.generate;

import io.matriarch.engine.config.value.EncodedText;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The certificates for pgBackRest's TLS connections. They have a CA of their own, because a
 * certificate of the cluster's CA gives control of Raft and the REST API.
 */
public final class BackupCertificates {
    /** The common name of all members, so that a new member needs no change on the other side. */
    public static final String MEMBER = "member";

    public static final String REPOSITORY = "repository";

    private static final String CA = SecretFiles.BACKUP_TLS + "ca.pem";

    private BackupCertificates() {}

    /** The certificate of the CA, without its key. */
    public static String ca(ClusterFiles files) {
        return files.contents().get(CA).split("(?=-----BEGIN PRIVATE)")[0];
    }

    /** The certificate and the key of a member, or else of the repository host. */
    public static String of(ClusterFiles files, Optional<ClusterNode> member) {
        return files.contents().get(path(member));
    }

    private static String path(Optional<ClusterNode> member) {
        return SecretFiles.BACKUP_TLS
                + "%s.pem".formatted(member.map(it -> MEMBER + "-" + it.name()).orElse(REPOSITORY));
    }

    static Map<String, String> render(Section.Inputs inputs, String repositoryHost)
            throws GeneralSecurityException, IOException {
        CertificateAuthority ca = ca(inputs);
        Map<String, String> files = new LinkedHashMap<>();
        files.put(CA, CertificateAuthority.pem(List.of(ca.certificate())) + ca.keyPem());
        files.put(path(Optional.empty()), issue(inputs, ca, Optional.empty(), repositoryHost));
        for (ClusterNode node : inputs.cluster().members()) {
            files.put(path(Optional.of(node)), issue(inputs, ca, Optional.of(node), node.host()));
        }
        return files;
    }

    /** It is replaced together with the cluster's CA, because a host may have been compromised. */
    private static CertificateAuthority ca(Section.Inputs inputs)
            throws GeneralSecurityException, IOException {
        Path file = inputs.directory().find(CA);
        if (!Files.exists(file)
                || inputs.renewal() == Renewal.SWITCH_CA
                        && CaFiles.read(inputs.directory()).trusted().size() > 1) {
            return CertificateAuthority.create(inputs.cluster().name() + " backups", inputs.now());
        }
        return CertificateAuthority.find(Pem.certificates(file), file)
                .orElseThrow(() -> new IOException(CA + " is damaged; delete it for a new one"));
    }

    private static String issue(
            Section.Inputs inputs,
            CertificateAuthority ca,
            Optional<ClusterNode> member,
            String host)
            throws GeneralSecurityException, IOException {
        Path file = inputs.directory().find(path(member));
        List<String> hosts = List.of(host);
        String name = member.isPresent() ? MEMBER : REPOSITORY;
        return inputs.renewal() != Renewal.CERTIFICATES && ca.hasIssued(file, hosts, inputs.now())
                ? EncodedText.readLimited(file)
                : ca.issue(name, hosts, inputs.now(), inputs.expiry());
    }
}
