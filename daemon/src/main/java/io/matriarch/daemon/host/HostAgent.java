package io.matriarch.daemon.host;

import io.matriarch.engine.host.BackupRequest;
import io.matriarch.engine.host.HostProtocol;
import io.matriarch.engine.host.HostProtocol.Call;
import io.matriarch.engine.host.HostProtocol.Response;
import io.matriarch.engine.host.HostRequest;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.host.TakeoverRequest;
import io.matriarch.engine.host.VirtualIpRequest;
import io.matriarch.spi.ErrorText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * {@code matriarch host-agent}: answers the calls of one run of {@code apply}. A call runs to its
 * end, even if the connection is lost.
 */
public final class HostAgent {
    private final PrintStream output;
    private final ApplyLock lock = new ApplyLock();

    HostAgent(PrintStream output) {
        this.output = output;
    }

    /** The arguments are {@code --protocol VERSION}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (!List.of(arguments).equals(List.of("--protocol", HostProtocol.VERSION))) {
            System.err.println(
                    "matriarch: host-agent is only for matriarchctl of the same release");
            System.exit(HostProtocol.OTHER_VERSION);
        }
        // Errors go into the responses, and Logback would take longer to start than all calls.
        System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        System.setProperty("slf4j.internal.verbosity", "WARN");
        new HostAgent(System.out).serve(System.in, HostProtocol.SILENCE);
    }

    void serve(InputStream input, Duration silence) throws IOException, InterruptedException {
        BlockingQueue<Optional<String>> lines = new LinkedBlockingQueue<>();
        Thread.ofPlatform().daemon().start(() -> read(input, lines));
        send(new Response(0, Map.of(), Optional.empty()));
        try (ExecutorService calls = Executors.newCachedThreadPool()) {
            Optional<String> line;
            while ((line = lines.poll(silence.toMillis(), TimeUnit.MILLISECONDS)) != null
                    && line.isPresent()) {
                if (!line.get().isEmpty()) {
                    Call call = Call.parse(line.get());
                    calls.execute(() -> send(respond(call)));
                }
            }
            lock.endRun();
        }
    }

    private static void read(InputStream input, BlockingQueue<Optional<String>> lines) {
        try {
            new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(line -> lines.add(Optional.of(line)));
        } finally {
            lines.add(Optional.empty());
        }
    }

    private synchronized void send(Response response) {
        output.writeBytes(response.line().getBytes(StandardCharsets.UTF_8));
        output.flush();
    }

    private Response respond(Call call) {
        Report report = new Report();
        Path directory = Path.of(call.configDir());
        try {
            switch (call.request()) {
                case HostRequest.Change _ -> lock.alone(directory, true, () -> run(call, report));
                // The next run must see the result of a killed run's last call.
                case MemberRequest.Inspect _ ->
                        lock.alone(directory, false, () -> run(call, report));
                default -> run(call, report);
            }
            return new Response(call.number(), report.facts(), Optional.empty());
        } catch (IOException | RuntimeException e) {
            return new Response(call.number(), Map.of(), Optional.of(ErrorText.of(e)));
        }
    }

    private void run(Call call, Report report) throws IOException {
        NodeFiles files = new NodeFiles(Path.of(call.configDir()));
        switch (call.request()) {
            case MemberRequest request -> new NodeTasks(files, lock, report).run(request);
            case TakeoverRequest request -> new TakeoverTasks(files, report).run(request);
            case VirtualIpRequest request -> new VirtualIpTasks(report).run(request);
            case BackupRequest request ->
                    new BackupTasks(new BackupLayout(files.directory(), call.cluster()), report)
                            .run(request);
        }
    }
}
