package io.matriarch.daemon.host;

import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.VirtualIpRequest;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Carries out the requests for {@code virtual_ip}. */
record VirtualIpTasks(Report report) {
    private static final Unit SERVICE = new Unit("matriarch-virtual-ip.service");
    private static final Path UNIT_FILE = Unit.DIRECTORY.resolve(SERVICE.name());
    private static final Path DIRECTORY = Path.of("/etc/matriarch-virtual-ip");
    private static final FileSet FILES =
            new FileSet(
                    DIRECTORY,
                    List.of(
                            UNIT_FILE,
                            DIRECTORY.resolve("keepalived.conf"),
                            DIRECTORY.resolve("run"),
                            DIRECTORY.resolve("data_dir")),
                    Optional.empty(),
                    SERVICE);

    /** The service writes its time since boot there, in seconds, and then any error. */
    private static final Path STATUS = Path.of("/run/matriarch-virtual-ip/status");

    private static final int STATUS_SECONDS = 5;
    private static final int DISCARD_PORT = 9;
    private static final Duration START_LIMIT = Duration.ofSeconds(20);

    void run(VirtualIpRequest request) throws IOException {
        switch (request) {
            case VirtualIpRequest.InspectAddress(var address) -> inspect(address);
            case VirtualIpRequest.FindNeighbor(String address, String device) ->
                    findNeighbor(address, device);
            case VirtualIpRequest.Connect(String address, long port) -> {
                if (NetworkInterface.getByInetAddress(InetAddress.getByName(address)) == null) {
                    report.add(accepts(address, (int) port) ? Fact.CONNECTED : Fact.FAILED, true);
                }
            }
            case VirtualIpRequest.InstallAddress(String address, var files) ->
                    install(address, files);
            case VirtualIpRequest.RemoveAddress() -> FILES.install(Map.of());
        }
    }

    /** Whether a TCP connection succeeds within 2 s. */
    static boolean accepts(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), 2000);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Why the service cannot add the address, or empty text. Empty if it has not reported lately.
     */
    private static Optional<String> status() throws IOException {
        String[] status = (TextFiles.read(STATUS).strip() + " ").split(" ", 2);
        long uptime = Long.parseLong(TextFiles.read(Path.of("/proc/uptime")).split("\\.")[0]);
        return Optional.of(status[1])
                .filter(
                        _ ->
                                status[0].matches("\\d+")
                                        && uptime - Long.parseLong(status[0]) <= STATUS_SECONDS);
    }

    private void inspect(Optional<String> address) throws IOException {
        FILES.report(report);
        report.add(Fact.UNIT, TextFiles.read(UNIT_FILE));
        Optional<String> status = status();
        if (Files.exists(UNIT_FILE)
                && status.isPresent()
                && SERVICE.fileState().equals("enabled")) {
            report.add(Fact.RUNNING, true);
            report.add(Fact.SERVICE_ERROR, status.get());
        }
        if (address.isEmpty()) {
            return;
        }
        Stream.of("keepalived", "ip", "setpriv", "setsid", "bash")
                .filter(program -> !Program.exists(program))
                .forEach(program -> report.add(Fact.MISSING, program));
        if (Program.exists("ip")) {
            Program routes =
                    Program.of(
                            "ip", "-o", address.get().contains(":") ? "-6" : "-4", "route", "show");
            report.add(Fact.ROUTES, routes.with(List.of("match", address.get())).run().output());
            report.add(
                    Fact.OWN_ROUTES,
                    routes.with(List.of("table", "local", "match", address.get())).run().output());
        }
    }

    /** A datagram to the discard port makes the kernel ask who has the address. */
    private void findNeighbor(String address, String device) throws IOException {
        Program.of("ip", "neighbor", "flush", "to", address, "dev", device).output();
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(
                    new DatagramPacket(
                            new byte[1], 1, InetAddress.getByName(address), DISCARD_PORT));
        } catch (IOException _) {
            report.add(Fact.NOT_SENT, address);
        }
        Program.sleep(Duration.ofMillis(1500));
        TextFiles.find(
                        "lladdr (\\S+)",
                        Program.of("ip", "neighbor", "show", "to", address, "dev", device).output())
                .forEach(mac -> report.add(Fact.NEIGHBOR, mac));
    }

    private void install(String address, Map<String, String> files) throws IOException {
        // Only the old unit can remove another address. Otherwise the service runs until its
        // restart, to keep the gap short.
        if (Files.exists(UNIT_FILE)
                && !TextFiles.read(UNIT_FILE)
                        .contains("Description=Virtual IP address " + address + " ")) {
            SERVICE.control("stop");
        }
        FILES.install(files);
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        Optional<String> status;
        while ((status = status()).isEmpty()) {
            if (System.nanoTime() - deadline > 0) {
                throw SERVICE.failure();
            }
            Program.sleep(Duration.ofMillis(200));
        }
        report.add(Fact.SERVICE_ERROR, status.get());
    }
}
