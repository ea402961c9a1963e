package io.matriarch.postgres;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** How often threads of this process wake up, as the kernel counts it. */
public final class Wakes {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration WHILE = Duration.ofMillis(1500);

    private Wakes() {}

    /**
     * Waits until the youngest thread of that name sleeps: it wakes up twice a second at most.
     * Older ones may be of other tests.
     *
     * @param name its first 15 letters, which is all that the kernel knows
     */
    public static void awaitRest(String name) {
        long[] before = {0};
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(WHILE)
                .until(
                        () -> {
                            long now = count(name);
                            long woken =
                                    before[0] > 0 && now > 0 ? now - before[0] : Long.MAX_VALUE;
                            before[0] = now;
                            return woken <= 2 * WHILE.toMillis() / 1000;
                        });
    }

    /** How often that thread has gone to sleep; 0 if there is none. */
    private static long count(String name) {
        long youngest = -1;
        long count = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (Path thread : threads) {
                List<String> status = Files.readAllLines(thread.resolve("status"));
                String stat = Files.readString(thread.resolve("stat"));
                // What follows the name; ids are used again, times of start are not.
                long begun =
                        Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[19]);
                if (status.get(0).endsWith("\t" + name) && begun >= youngest) {
                    youngest = begun;
                    count = sleeps(status);
                }
            }
        } catch (IOException e) {
            return 0; // a thread has ended meanwhile: the next look tells
        }
        return count;
    }

    private static long sleeps(List<String> status) {
        return status.stream()
                .filter(line -> line.startsWith("voluntary_ctxt_switches:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }
}
