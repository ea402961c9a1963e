package io.matriarch.servercommands;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The command line of a Kubernetes API server with RBAC.
 *
 * @param tokens the file of static tokens, with the content of {@link #adminToken}
 * @param accountKey the private key that signs the tokens of service accounts
 */
public record KubeApiServerCommand(String etcdUrl, int port, Path tokens, Path accountKey) {
    /** The line of the token file that gives this token all permissions. */
    public static String adminToken(String token) {
        return token + ",admin,1,\"system:masters\"\n";
    }

    /** For a server that runs beside the controller manager. */
    public List<String> line(String program, String... options) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                program,
                                "--etcd-servers=" + etcdUrl,
                                "--secure-port=" + port,
                                "--token-auth-file=" + tokens,
                                "--authorization-mode=RBAC",
                                "--service-account-issuer=https://kubernetes.default.svc",
                                "--service-account-key-file=" + accountKey,
                                "--service-account-signing-key-file=" + accountKey));
        line.addAll(List.of(options));
        return line;
    }

    /** For a server that runs alone on this loopback address. */
    public List<String> standaloneLine(String program, String address, String... options) {
        List<String> line = line(program, options);
        line.add("--bind-address=" + address);
        line.add("--service-cluster-ip-range=10.0.0.0/24");
        // No controller creates the default service accounts.
        line.add("--disable-admission-plugins=ServiceAccount");
        // An endpoint cannot have a loopback address.
        line.add("--endpoint-reconciler-type=none");
        return line;
    }
}
