package io.matriarch.dcs.library;

import io.matriarch.spi.Deadline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/** A store whose requests are delayed, lost, repeated or stale, as a seed decides. */
final class FaultyStore extends MemoryCasStore {
    private final Random random;
    private final Runnable meanwhile;
    private final Consumer<Document> onWrite;
    private final List<Runnable> inFlight = new ArrayList<>();
    private Optional<Versioned> stale = Optional.empty();
    int lateWritesApplied;

    /**
     * @param meanwhile runs while a request or its reply is on its way
     * @param onWrite gets each document that is stored
     */
    FaultyStore(Random random, Runnable meanwhile, Consumer<Document> onWrite) {
        this.random = random;
        this.meanwhile = meanwhile;
        this.onWrite = onWrite;
    }

    @Override
    public Optional<Versioned> read(String key, Deadline deadline) throws Exception {
        meanwhile.run();
        Optional<Versioned> found = super.read(key, deadline);
        meanwhile.run();
        switch (random.nextInt(30)) {
            case 0 -> throw new IOException("the reply was lost");
            case 1 -> stale = found;
            case 2 -> found = stale;
            default -> {}
        }
        return found;
    }

    @Override
    public boolean compareAndSet(
            String key, Optional<Versioned> expected, String value, Deadline deadline)
            throws IOException {
        Optional<String> version = expected.map(Versioned::version);
        meanwhile.run();
        int fault = random.nextInt(12);
        if (fault < 2) {
            inFlight.add(() -> lateWritesApplied += store(key, version, value) ? 1 : 0);
            meanwhile.run();
            throw new IOException("the request is late");
        }
        boolean applied = store(key, version, value);
        meanwhile.run();
        if (fault == 2) {
            throw new IOException("the reply was lost");
        }
        // Some client libraries send a request again, and return the second response.
        return fault == 3 ? store(key, version, value) : applied;
    }

    private boolean store(String key, Optional<String> version, String value) {
        boolean applied = apply(key, version, value);
        if (applied) {
            onWrite.accept(document(key));
        }
        return applied;
    }

    void deliverLateRequest() {
        if (!inFlight.isEmpty()) {
            inFlight.remove(random.nextInt(inFlight.size())).run();
        }
    }
}
