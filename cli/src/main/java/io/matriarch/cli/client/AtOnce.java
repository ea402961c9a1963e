package io.matriarch.cli.client;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** One question to several members at the same time: who is silent holds up none of the others. */
public final class AtOnce {
    private AtOnce() {}

    /** Returns when the action has ended for all of them. */
    public static <T> void each(List<T> members, Consumer<T> action) {
        ask(
                members,
                member -> {
                    action.accept(member);
                    return member;
                });
    }

    /** The answers in the order of the members, when the last one is there. */
    public static <T, R> List<R> ask(List<T> members, Function<T, R> question) {
        ExecutorService threads = threads();
        try {
            List<CompletableFuture<R>> answers =
                    members.stream()
                            .map(
                                    member ->
                                            CompletableFuture.supplyAsync(
                                                    () -> question.apply(member), threads))
                            .toList();
            return answers.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            threads.shutdown();
        }
    }

    /**
     * The first answer that is present. The members are asked in order, each when the one before it
     * has no answer or has used up its head start.
     */
    static <T, R> Optional<R> first(
            List<T> members, Function<T, Optional<R>> question, Duration headStart) {
        ExecutorService threads = threads();
        CompletionService<Optional<R>> answers = new ExecutorCompletionService<>(threads);
        Iterator<T> unasked = members.iterator();
        try {
            int pending = 0;
            while (unasked.hasNext() || pending > 0) {
                if (unasked.hasNext()) {
                    T member = unasked.next();
                    answers.submit(() -> question.apply(member));
                    pending++;
                }
                Future<Optional<R>> answer =
                        unasked.hasNext()
                                ? answers.poll(headStart.toMillis(), TimeUnit.MILLISECONDS)
                                : answers.take();
                if (answer != null) {
                    pending--;
                    if (answer.get().isPresent()) {
                        return answer.get();
                    }
                }
            }
            return Optional.empty();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new CompletionException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        } finally {
            threads.shutdown();
        }
    }

    private static ExecutorService threads() {
        return Executors.newCachedThreadPool(
                task -> {
                    Thread thread = new Thread(task, "question");
                    thread.setDaemon(true);
                    return thread;
                });
    }
}
