package io.matriarch.lab;

import io.matriarch.servercommands.KubeApiServerCommand;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An API server on an etcd of its own beside the members. Nothing else of Kubernetes runs, so the
 * lab makes the members' Pods itself.
 */
final class KubernetesStore extends SingleServerStore {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration ANSWER = Duration.ofSeconds(5);

    private final EtcdStore etcd;
    private final Path program;
    private final String token;
    private final List<String> members;

    KubernetesStore(
            Binaries binaries,
            Children children,
            Scratch scratch,
            String token,
            List<String> members)
            throws IOException, LabException {
        super(children, scratch, "apiserver.log");
        this.etcd = new EtcdStore(binaries, children, scratch);
        this.program =
                scratch.readableFile(Installed.program("kube-apiserver", "dev/kube-apiserver"));
        this.token = token;
        this.members = members;
        scratch.write("tokens.csv", KubeApiServerCommand.adminToken(token), "rw-------");
        scratch.write("accounts.key", accountKey(), "rw-------");
        scratch.write("ctl.kubeconfig", kubeconfig(port), "rw-------");
    }

    /** The API server wants a key for the tokens of service accounts, of which the lab has none. */
    private static String accountKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
            return "-----BEGIN PRIVATE KEY-----\n"
                    + Base64.getMimeEncoder().encodeToString(key)
                    + "\n-----END PRIVATE KEY-----\n";
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support RSA", e);
        }
    }

    @Override
    public void start() throws LabException {
        etcd.start();
        launch(apiServer(), Map.of());
        try {
            if (awaitReady(this::isReady, START_TIMEOUT).isPresent()) {
                throw new LabException(
                        "the API server did not become ready; end of its log:\n"
                                + scratch.tail("apiserver.log", 10));
            }
            makePods();
        } catch (IOException e) {
            throw new LabException("could not use the API server: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LabException("interrupted while the API server started", e);
        }
    }

    private List<String> apiServer() {
        return new KubeApiServerCommand(
                        etcd.url().toString(),
                        port,
                        scratch.file("tokens.csv"),
                        scratch.file("accounts.key"))
                .standaloneLine(
                        program.toString(),
                        "127.0.0.1",
                        "--advertise-address=127.0.0.1",
                        "--cert-dir=" + scratch.file("apiserver"));
    }

    private boolean isReady() throws IOException, InterruptedException {
        return Files.exists(certificate()) && ask("GET", "/readyz", "").statusCode() == 200;
    }

    /** Those that are there already are left as they are. */
    private void makePods() throws IOException, InterruptedException, LabException {
        for (String member : members) {
            HttpResponse<String> answer =
                    ask("POST", "/api/v1/namespaces/default/pods", pod(member));
            if (answer.statusCode() != 201 && answer.statusCode() != 409) {
                throw new LabException(
                        "could not create the Pod of " + member + ": " + answer.body());
            }
        }
    }

    private static String pod(String member) {
        return """
               {"apiVersion": "v1", "kind": "Pod",
                "metadata": {"name": "%s",
                             "labels": {"application": "matriarch", "cluster-name": "%s"}},
                "spec": {"containers": [{"name": "postgresql", "image": "none"}]}}
               """
                .formatted(member, MemberFile.SCOPE);
    }

    private HttpResponse<String> ask(String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                        .timeout(ANSWER)
                        .header("Authorization", "Bearer " + token)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build();
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(ClientTls.trusting(certificate()))
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** The API server signs its certificate itself. */
    private Path certificate() {
        return scratch.file("apiserver").resolve("apiserver.crt");
    }

    private String kubeconfig(int serverPort) {
        return """
               apiVersion: v1
               kind: Config
               clusters:
               - name: demo
                 cluster: {server: 'https://127.0.0.1:%d', certificate-authority: '%s'}
               users:
               - name: demo
                 user: {token: '%s'}
               contexts:
               - name: demo
                 context: {cluster: demo, user: demo, namespace: default}
               current-context: demo
               """
                .formatted(serverPort, certificate(), token);
    }

    /** The port is in the kubeconfig file. */
    @Override
    String sectionAt(int clientPort) {
        return """
               kubernetes:
                 namespace: default
                 labels: {application: matriarch}
               """;
    }

    /** A member behind proxies finds the API server at another port. */
    @Override
    public Map<String, String> environment(LabMember member) throws IOException {
        String file = member.name() + ".kubeconfig";
        if (!Files.exists(scratch.file(file))) {
            scratch.write(file, kubeconfig(member.storePort()), "rw-------");
        }
        return Map.of("KUBECONFIG", scratch.file(file).toString());
    }

    @Override
    public Map<String, String> environmentOfTool() {
        return Map.of("KUBECONFIG", scratch.file("ctl.kubeconfig").toString());
    }

    @Override
    public List<Process> servers() {
        return Stream.concat(super.servers().stream(), etcd.servers().stream()).toList();
    }

    @Override
    public String counters() throws IOException, InterruptedException {
        HttpResponse<String> answer = ask("GET", "/metrics", "");
        if (answer.statusCode() != 200) {
            throw new IOException("the API server returned HTTP " + answer.statusCode());
        }
        return answer.body();
    }

    @Override
    public String title() {
        return "a Kubernetes API server";
    }
}
