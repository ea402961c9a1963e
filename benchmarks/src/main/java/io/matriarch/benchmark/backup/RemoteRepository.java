package io.matriarch.benchmark.backup;

import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.lab.LabException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A pgBackRest repository behind a proxy that adds latency. Its configuration is that of the
 * section {@code backup}, but without the options for parallel processes.
 */
final class RemoteRepository implements AutoCloseable {
    static final String MEMBER = "member.conf";

    private static final String COMMON =
            """
            [global]
            compress-type=zst
            log-level-file=off
            log-level-console=warn
            """;
    private static final String STORAGE =
            """
            repo1-retention-full=1
            repo1-bundle=y
            start-fast=y
            resume=n
            """;
    private static final String TLS =
            "%1$s-ca-file=@/tls.crt\n%1$s-cert-file=@/tls.crt\n%1$s-key-file=@/tls.key\n";
    private static final String SERVER =
            TLS.formatted("tls-server")
                    + "tls-server-auth=localhost=*\ntls-server-address=127.0.0.1\n";
    private static final String DATABASE = "pg1-path=@/data\npg1-socket-path=@\n";

    private final Programs programs;
    private final Duration roundTrip;
    private final List<FaultProxy> proxies = new ArrayList<>();
    private final List<Process> servers = new ArrayList<>();
    private String backupConfig = MEMBER;

    RemoteRepository(Programs programs, Duration roundTrip) {
        this.programs = programs;
        this.roundTrip = roundTrip;
    }

    /** The file of the host that takes backups. */
    String backupConfig() {
        return backupConfig;
    }

    void startHost() throws IOException {
        List<Integer> ports = LoopbackPorts.free(2);
        backupConfig = "host.conf";
        write(
                MEMBER,
                COMMON
                        + SERVER
                        + "lock-path=@/member-locks\ntls-server-port="
                        + ports.get(0)
                        + "\n"
                        + remote("repo1-host", ports.get(1), backupConfig)
                        + "[demo]\n"
                        + DATABASE);
        write(
                backupConfig,
                COMMON
                        + SERVER
                        + STORAGE
                        + "lock-path=@/host-locks\nrepo1-path=@/repository\ntls-server-port="
                        + ports.get(1)
                        + "\n[demo]\n"
                        + DATABASE
                        + remote("pg1-host", ports.get(0), MEMBER));
        servers.add(
                programs.start("member.log", "nice pgbackrest --config=$PWD/%s server", MEMBER));
        servers.add(programs.start("host.log", "pgbackrest --config=$PWD/%s server", backupConfig));
    }

    void startS3(Path minio) throws LabException, IOException, InterruptedException {
        int port = LoopbackPorts.free(1).get(0);
        programs.run(
                "mkdir -p s3/backups certs; cp tls.crt certs/public.crt; cp tls.key certs/private.key");
        write(
                MEMBER,
                COMMON
                        + STORAGE
                        + """
                lock-path=@/member-locks
                repo1-type=s3
                repo1-path=/pgbackrest
                repo1-s3-endpoint=localhost:%d
                repo1-s3-bucket=backups
                repo1-s3-region=us-east-1
                repo1-s3-uri-style=path
                repo1-s3-key=benchmark
                repo1-s3-key-secret=benchmark
                repo1-storage-ca-file=@/tls.crt
                [demo]
                """
                                .formatted(delayed(port))
                        + DATABASE);
        Path program = programs.scratch().readable(minio.getParent()).resolve(minio.getFileName());
        servers.add(
                programs.start(
                        "s3.log",
                        "env MINIO_UPDATE=off MINIO_BROWSER=off MINIO_ROOT_USER=benchmark MINIO_ROOT_PASSWORD=benchmark '%s' server --address 127.0.0.1:%d --certs-dir certs s3",
                        program,
                        port));
    }

    private String remote(String prefix, int port, String config) throws IOException {
        return TLS.formatted(prefix)
                + "%1$s=localhost\n%1$s-type=tls\n%1$s-port=%2$d\n%1$s-config=@/%3$s\n"
                        .formatted(prefix, delayed(port), config);
    }

    private int delayed(int target) throws IOException {
        int port = LoopbackPorts.free(1).get(0);
        InetAddress host = InetAddress.getByName("localhost");
        proxies.add(
                FaultProxy.listen(
                        new InetSocketAddress(host, port),
                        new InetSocketAddress("127.0.0.1", target),
                        roundTrip));
        return port;
    }

    private void write(String name, String text) throws IOException {
        Files.deleteIfExists(programs.scratch().file(name));
        programs.scratch()
                .write(
                        name,
                        text.replace("@", programs.scratch().directory().toString()),
                        "rw-------");
    }

    @Override
    public void close() throws IOException {
        servers.forEach(Process::destroy);
        proxies.forEach(FaultProxy::close);
    }
}
