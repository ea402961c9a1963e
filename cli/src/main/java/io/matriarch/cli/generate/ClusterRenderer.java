package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.value.EncodedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes the files of a cluster's directory from {@code cluster.yml} and the secrets. Writes
 * nothing.
 *
 * @param expiry of a certificate that is issued now
 */
record ClusterRenderer(SecretFiles secrets, Instant now, Instant expiry) {
    /** Refuses a replaced CA, because its certificates would disconnect the members. */
    CaFiles readCa(ClusterSpec cluster) throws GeneralSecurityException, IOException {
        CaFiles ca = CaFiles.read(secrets);
        for (ClusterNode node : cluster.nodes()) {
            Path keyPair = secrets.find(SecretFiles.keyPairOf(node));
            if (CertificateAuthority.isOfAnotherCa(keyPair, ca.trusted())) {
                throw new CtlError(
                        "\"%s\" is not from the CA in \"%s\", so that member would refuse the new certificates; restore the cluster's ca.crt and ca.key"
                                .formatted(keyPair, secrets.find(SecretFiles.CA_BUNDLE)));
            }
        }
        return ca;
    }

    ClusterFiles render(ClusterSpec cluster, CaFiles ca, Renewal renewal)
            throws GeneralSecurityException, IOException {
        boolean renew = renewal == Renewal.CERTIFICATES;
        ClusterConfigs configs = new ClusterConfigs(cluster);
        Map<String, String> files = new LinkedHashMap<>();
        ca.changes().forEach(change -> files.put(change.getKey(), change.getValue()));
        files.put(
                ClusterDirectory.CTL_CONFIG,
                ConfigFile.generate(configs.ofCtl(secrets.directory())));
        files.put("prometheus.yml", ConfigFile.generate(configs.ofPrometheus()));
        files.put(
                SecretFiles.CTL_PEM,
                certificate(ca, renew, SecretFiles.CTL_PEM, "matriarchctl", List.of()));
        files.put(ClusterConfigs.CTL_PEM, files.get(SecretFiles.CTL_PEM));
        files.put(ClusterConfigs.CA_CERTIFICATE, CertificateAuthority.pem(ca.trusted()));
        for (ClusterNode node : cluster.nodes()) {
            String pem = SecretFiles.keyPairOf(node);
            files.put(pem, certificate(ca, renew, pem, node.name(), hosts(cluster, node)));
            files.put(ClusterFiles.path(node, ClusterConfigs.MEMBER_PEM), files.get(pem));
            files.put(
                    ClusterFiles.path(node, ClusterDirectory.MEMBER_CONFIG),
                    ConfigFile.generate(configs.ofNode(node, cluster.configDir())));
            files.put(
                    ClusterFiles.path(node, ClusterConfigs.CA_CERTIFICATE),
                    CertificateAuthority.pem(ca.trusted()));
            files.put(
                    ClusterFiles.path(node, ClusterDirectory.INSTALLER), installer(cluster, node));
        }
        for (Section section : cluster.sections()) {
            files.putAll(section.files(new Section.Inputs(cluster, secrets, now, expiry, renewal)));
        }
        Map<String, String> current = new HashMap<>();
        for (String name : files.keySet()) {
            if (Files.exists(secrets.find(name))) {
                current.put(name, EncodedText.readLimited(secrets.find(name)));
            }
        }
        Renewal step =
                ca.next().isPresent()
                        ? Renewal.ADD_CA
                        : ca.isSwitched() ? Renewal.SWITCH_CA : Renewal.NONE;
        return new ClusterFiles(
                cluster,
                files,
                current,
                CertificateAuthority.pem(List.of(ca.signer().certificate())),
                step);
    }

    private String certificate(
            CaFiles ca, boolean renew, String file, String name, List<String> hosts)
            throws GeneralSecurityException, IOException {
        return !renew && ca.signer().hasIssued(secrets.find(file), hosts, now)
                ? EncodedText.readLimited(secrets.find(file))
                : ca.signer().issue(name, hosts, now, expiry);
    }

    private static String installer(ClusterSpec cluster, ClusterNode node) throws IOException {
        String mounts =
                SystemdUnit.mounts(new ClusterConfigs(cluster).ofNode(node, cluster.configDir()));
        return Scripts.read(ClusterDirectory.class, ClusterDirectory.INSTALLER)
                .replace("@TARGET@", cluster.configDir().toString())
                .replace("@ROLE@", node.witness() ? "witness" : "member")
                .replace("@MOUNTS@", mounts.replace("'", "'\\''"));
    }

    private static List<String> hosts(ClusterSpec cluster, ClusterNode node) {
        Set<String> hosts = new LinkedHashSet<>(List.of(node.host()));
        if (!node.witness()) {
            hosts.addAll(cluster.clientHosts());
            cluster.sections().forEach(section -> hosts.addAll(section.clientHosts()));
            // The daemon connects to this name if PostgreSQL listens on all addresses.
            hosts.add("localhost");
        }
        return List.copyOf(hosts);
    }
}
