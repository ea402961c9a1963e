package io.matriarch.cli.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** One question to several members at the same time: who is silent holds up none of the others. */
public final class AtOnce {
    private AtOnce() {}

    /** The answers in the order of the members, when the last one is there. */
    public static <T, R> List<R> ask(List<T> members, Function<T, R> question) {
        ExecutorService threads =
                Executors.newCachedThreadPool(
                        task -> {
                            Thread thread = new Thread(task, "question");
                            thread.setDaemon(true);
                            return thread;
                        });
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
}
