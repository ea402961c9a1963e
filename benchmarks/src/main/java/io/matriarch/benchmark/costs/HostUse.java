package io.matriarch.benchmark.costs;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The resource usage of a member's daemon plus the DCS server on its host, without PostgreSQL.
 *
 * @param at the value of {@link System#nanoTime} when it was read
 * @param cpu since the processes started
 * @param writtenBytes to disk, since the processes started
 */
public record HostUse(long at, Duration cpu, long residentKb, long writtenBytes) {
    private static final double KIB = 1024;

    /** The usage between two readings. The RSS is that of the later reading. */
    public record Rate(
            double cpuSecondsPerMinute, double residentMib, double writtenKibPerMinute) {}

    public static HostUse of(Lab lab, String member) throws LabException {
        List<Process> processes = new ArrayList<>(List.of(lab.daemon(member)));
        lab.storeServerOn(member).ifPresent(processes::add);
        Duration cpu = Duration.ZERO;
        long residentKb = 0;
        long writtenBytes = 0;
        try {
            for (Process process : processes) {
                ProcessUse use = ProcessUse.of(process.pid());
                cpu = cpu.plus(use.cpu());
                residentKb += use.residentKb();
                writtenBytes += ProcessUse.writtenBytes(process.pid());
            }
        } catch (IOException e) {
            throw new LabException("could not read the resource usage of " + member + ": " + e, e);
        }
        return new HostUse(System.nanoTime(), cpu, residentKb, writtenBytes);
    }

    public Rate since(HostUse before) {
        double minutes = (double) (at - before.at) / Duration.ofMinutes(1).toNanos();
        return new Rate(
                cpu.minus(before.cpu).toMillis() / 1000.0 / minutes,
                residentKb / KIB,
                (writtenBytes - before.writtenBytes) / KIB / minutes);
    }
}
