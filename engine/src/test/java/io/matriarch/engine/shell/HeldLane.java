package io.matriarch.engine.shell;

import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** A decision lane whose time passes when a test says so. */
final class HeldLane implements Scheduler {
    private final List<Task> tasks = new ArrayList<>();
    private long now = Duration.ofHours(1).toNanos();

    private record Task(long at, Runnable work) {}

    /** Runs what falls due meanwhile, and not what that leads to. */
    void passed(Duration time) {
        now += time.toNanos();
        List<Task> due = tasks.stream().filter(task -> task.at() - now <= 0).toList();
        tasks.removeAll(due);
        due.forEach(task -> task.work().run());
    }

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public Instant wall() {
        return Instant.EPOCH;
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public Cancellable after(Duration delay, Runnable work) {
        Task task = new Task(now + delay.toNanos(), work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public Executor background() {
        return Runnable::run;
    }
}
