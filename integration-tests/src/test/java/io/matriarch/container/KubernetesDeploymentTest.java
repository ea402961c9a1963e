package io.matriarch.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands of docs/kubernetes-deployment.md with each variant of the manifests, and
 * injects faults into the resulting cluster. Each test must leave a primary and two replicas that
 * have all rows.
 */
@Tag("real")
@Tag("long")
@ExtendWith(SharedImage.class)
@ParameterizedClass
@MethodSource("variants")
class KubernetesDeploymentTest {
    private static final String NAMESPACE = "demo";
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    @TempDir private static Path scratch;
    private static Path directory;
    private static ManifestVariant variant;
    private static KubernetesCluster cluster;
    private static String password;
    private static int rows;

    /** JUnit passes the variant to {@link #deploy} only if the constructor declares it. */
    KubernetesDeploymentTest(ManifestVariant deployed) {}

    static List<ManifestVariant> variants() {
        return List.of(ManifestVariant.ENDPOINTS, ManifestVariant.CONFIG_MAPS);
    }

    @BeforeParameterizedClassInvocation
    static void deploy(ManifestVariant next, Image image) throws Exception {
        variant = next;
        rows = 0;
        directory = Files.createDirectory(scratch.resolve(variant.directory()));
        cluster = new KubernetesCluster(directory, image);
        cluster.start(variant.controllers());
        // kubectl prints a warning for an unknown field or a violated Pod Security Standard.
        assertThat(follow("Deploy a cluster")).doesNotContain("Warning").contains("Leader");
        password = follow("Connect");
        awaitHealthy();
        sql(primary(), "CREATE TABLE ledger (id int)").checked();
        insertRow();
    }

    @AfterParameterizedClassInvocation
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void clusterHasRecovered() throws Exception {
        awaitHealthy();
        insertRow();
        for (RunningPod pod : cluster.pods()) {
            cluster.await("no zombies", () -> pod.container().zombies().isEmpty());
            assertThat(log(pod)).doesNotContain("forbidden", "Read-only file system");
        }
    }

    @Test
    void deletingThePrimarysPodFailsOver() throws Exception {
        RunningPod old = primary();
        sql(old, "CREATE TABLE written (id serial)").checked();
        List<String> writing = psql(old, "-f" + writerScript());
        List<String> acknowledged;
        try (Command writer = new Command(writing, directory.resolve("writer.txt"))) {
            cluster.await("a row", () -> sql(old, "TABLE written LIMIT 1").output().equals("1"));
            assertThat(follow("Test a failover")).contains("Leader");
            acknowledged =
                    writer.await().output().lines().filter(it -> it.matches("\\d+")).toList();
        }
        awaitHealthy();
        assertThat(primary().name()).isNotEqualTo(old.name());
        assertThat(acknowledged).isNotEmpty();
        assertThat(sql(primary(), "TABLE written").checked().lines()).containsAll(acknowledged);
    }

    /** Inserts rows and prints their IDs until the connection ends. */
    private static Path writerScript() throws IOException {
        return Files.writeString(
                directory.resolve("writer.sql"),
                "INSERT INTO written DEFAULT VALUES RETURNING id \\watch 0.02\n");
    }

    @Test
    void anIsolatedPrimaryIsStoppedBeforeItIsReplaced() throws Exception {
        RunningPod old = primary();
        List<RunningPod> replicas = backends("demo-replicas");
        long start = System.nanoTime();
        cluster.network().disconnect(old.network());
        try {
            cluster.await(
                    "a promotion", () -> isPrimary(replicas.get(0)) || isPrimary(replicas.get(1)));
            System.out.printf("failover took %.1f s%n", (System.nanoTime() - start) / 1e9);
            Command.Result local =
                    old.container()
                            .exec("psql", "-Upostgres", "-c", "INSERT INTO ledger VALUES (0)");
            assertThat(local.output())
                    .containsAnyOf(
                            "read-only transaction",
                            "the database system is",
                            "Is the server running");
            cluster.await(
                    "the Service to lead only to the new primary",
                    () -> {
                        List<RunningPod> pods = backends(variant.primaryService());
                        return pods.size() == 1 && replicas.containsAll(pods);
                    });
            sql(primary(), "INSERT INTO ledger VALUES (" + ++rows + ")").checked();
        } finally {
            cluster.network().connect(old.network());
        }
    }

    @Test
    void aKilledDaemonTakesPostgresWithIt() throws Exception {
        RunningPod pod = primary();
        int restarts = pod.restarts();
        ProcessHandle daemon = pod.container().daemon();
        List<ProcessHandle> processes = daemon.parent().orElseThrow().descendants().toList();
        assertThat(processes)
                .map(process -> process.info().command().orElse(""))
                .anyMatch(command -> command.endsWith("/postgres"))
                .anyMatch(command -> command.endsWith("/matriarch-guardian"));
        daemon.destroyForcibly();
        assertThat(pod.container().awaitExit().code()).isEqualTo(128 + 9);
        assertThat(processes).noneMatch(ProcessHandle::isAlive);
        cluster.await("the restart", () -> pod.restarts() == restarts + 1);
    }

    @Test
    void aRollingRestartReplacesEveryPod() throws Exception {
        List<RunningPod> before = cluster.pods();
        follow("Change settings or upgrade");
        assertThat(cluster.pods()).doesNotContainAnyElementsOf(before);
    }

    @Test
    void theClusterReturnsAfterAllPodsAreDeleted() throws Exception {
        List<RunningPod> before = cluster.pods();
        kubectl("delete pods --all").checked();
        assertThat(cluster.pods()).doesNotContainAnyElementsOf(before);
    }

    @Test
    void theDisruptionBudgetAllowsOneEviction() throws Exception {
        String budget = "/apis/policy/v1/namespaces/demo/poddisruptionbudgets/demo";
        cluster.await(
                "the budget",
                () -> cluster.api().get(budget).at("/status/disruptionsAllowed").asInt() == 1);
        List<RunningPod> replicas = backends("demo-replicas");
        evict(replicas.get(0)).checked();
        assertThat(evict(replicas.get(1)).output()).contains("disruption budget");
        cluster.await("the eviction", () -> !cluster.pods().contains(replicas.get(0)));
    }

    @Test
    void thePrimaryAcceptsWritesWithoutTheApiServer() throws Exception {
        RunningPod primary = primary();
        cluster.api().suspend();
        try {
            // Longer than the default ttl of 30 s.
            await().pollInSameThread()
                    .pollInterval(Duration.ofSeconds(2))
                    .during(Duration.ofSeconds(45))
                    .atMost(Duration.ofSeconds(90))
                    .failFast("the primary was demoted", () -> !isPrimary(primary))
                    .until(() -> sql(primary, "UPDATE ledger SET id = id").code() == 0);
            for (RunningPod pod : cluster.pods()) {
                assertThat(pod.passesLivenessProbe()).as(pod.name()).isTrue();
            }
        } finally {
            cluster.api().resume();
        }
    }

    @Test
    void theRoleAllowsTheCommandsOfMatriarchctl() throws Exception {
        RunningPod candidate = backends("demo-replicas").get(0);
        String matriarchctl = "exec demo-0 -- matriarchctl ";
        kubectl(matriarchctl + "switchover demo --force --candidate " + candidate.name()).checked();
        awaitHealthy();
        assertThat(primary()).isSameAs(candidate);
        kubectl(matriarchctl + "edit-config demo --force --pg work_mem=9MB").checked();
        cluster.await(
                "the new setting", () -> sql(candidate, "SHOW work_mem").output().equals("9MB"));
    }

    @Test
    void replicationIsStrictAndEncrypted() throws Exception {
        assertThat(kubectl("exec demo-0 -- matriarchctl show-config").checked())
                .contains("synchronous_mode: true", "synchronous_mode_strict: true");
        String encrypted =
                "SELECT count(*) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE ssl";
        assertThat(sql(primary(), encrypted).checked()).isEqualTo("2");
    }

    @Test
    void theRoleAllowsNothingElse() throws Exception {
        String canI = "auth can-i --as system:serviceaccount:demo:demo ";
        assertThat(kubectl(canI + "patch " + variant.leaderObject()).output()).isEqualTo("yes");
        for (String request :
                List.of(
                        "get secrets",
                        "create services",
                        "delete pods",
                        "patch endpoints/other",
                        "patch configmaps/other",
                        "patch " + variant.other().leaderObject())) {
            assertThat(kubectl(canI + request).output()).as(request).isEqualTo("no");
        }
    }

    @Test
    void theOtherVariantIsRefusedAndChangesNoObject() throws Exception {
        String get =
                "get -k container/"
                        + variant.directory()
                        + " -o jsonpath='{.items[*].spec}{.items[*].rules}{.items[*].roleRef}{.items[*].data}'";
        String before = kubectl(get).checked();
        assertThat(before).contains("volumeClaimTemplates", "resourceNames");
        Command.Result result = kubectl("apply -k container/" + variant.other().directory());
        assertThat(result.code()).isNotZero();
        assertThat(result.output())
                .contains("cannot change roleRef", "updates to statefulset spec");
        assertThat(kubectl(get).checked()).isEqualTo(before);
    }

    /** Runs the shell blocks of a chapter, and returns their output. */
    private static String follow(String title) throws Exception {
        String page = Files.readString(Path.of("..", "docs", "kubernetes-deployment.md"));
        String chapter = page.split("\n## " + title + "\n")[1].split("\n## ")[0];
        List<String> blocks = BLOCK.matcher(chapter).results().map(it -> it.group(1)).toList();
        assertThat(blocks).isNotEmpty();
        String script =
                String.join("", blocks)
                        .replace("kubectl -n demo apply -k container/kubernetes\n", applyAsUser());
        String output = cluster.shell(script).checked();
        System.out.println(output);
        return output;
    }

    /** Applies the variant as a user who has a role in this namespace only. */
    private static String applyAsUser() {
        return """
                kubectl -n demo create rolebinding dba --user dba --clusterrole %s
                kubectl -n demo apply --as dba -k container/%s
                """
                .formatted(variant.clusterRole(), variant.directory());
    }

    private static Command.Result kubectl(String arguments) throws Exception {
        return cluster.shell("kubectl -n " + NAMESPACE + " " + arguments);
    }

    private static Command.Result evict(RunningPod pod) throws Exception {
        return cluster.api()
                .request(
                        "POST",
                        "/api/v1/namespaces/demo/pods/" + pod.name() + "/eviction",
                        """
                        {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}
                        """
                                .formatted(pod.name()));
    }

    private static List<RunningPod> backends(String service) throws Exception {
        return cluster.backends(NAMESPACE, service);
    }

    private static RunningPod primary() throws Exception {
        List<RunningPod> pods = backends(variant.primaryService());
        assertThat(pods).hasSize(1);
        return pods.get(0);
    }

    /** Waits until the Services lead to a primary and to the two replicas that stream from it. */
    private static void awaitHealthy() {
        String streaming =
                "SELECT count(*), count(*) FILTER (WHERE sync_state = 'sync') FROM pg_stat_replication WHERE state = 'streaming'";
        cluster.await(
                "a primary and two replicas",
                () -> {
                    List<RunningPod> primary = backends(variant.primaryService());
                    List<RunningPod> replicas = backends("demo-replicas");
                    return primary.size() == 1
                            && replicas.size() == 2
                            && !replicas.contains(primary.get(0))
                            && cluster.pods().stream().allMatch(RunningPod::isReady)
                            && sql(primary.get(0), streaming).output().equals("2|1");
                });
    }

    private static void insertRow() throws Exception {
        sql(primary(), "INSERT INTO ledger VALUES (" + ++rows + ")").checked();
        String expected = Integer.toString(rows);
        for (RunningPod pod : cluster.pods()) {
            cluster.await(
                    expected + " rows on " + pod.name(),
                    () -> sql(pod, "SELECT count(*) FROM ledger").output().equals(expected));
        }
    }

    private static boolean isPrimary(RunningPod pod) throws Exception {
        return sql(pod, "SELECT pg_is_in_recovery()").output().equals("f");
    }

    private static Command.Result sql(RunningPod pod, String statement) throws Exception {
        return Command.run(psql(pod, "-c" + statement));
    }

    /** Connects over the Pod network, with the password from the Secret. */
    private static List<String> psql(RunningPod pod, String input) {
        return cluster.network()
                .controlPlane()
                .enter(
                        List.of(
                                "PGPASSWORD=" + password,
                                "PGCONNECT_TIMEOUT=10",
                                "psql",
                                "-XAtq",
                                "-Upostgres",
                                "-h" + pod.address(),
                                input));
    }

    private static String log(RunningPod pod) throws IOException {
        return Files.readString(directory.resolve(pod.name() + ".log"));
    }
}
