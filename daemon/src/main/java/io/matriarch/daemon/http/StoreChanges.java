package io.matriarch.daemon.http;

import io.matriarch.spi.DcsListener;
import io.matriarch.spi.EntryKind;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** Lets requests wait until the leader key, a member key or the failover key changes. */
final class StoreChanges implements DcsListener {
    private final AtomicReference<CompletableFuture<Void>> next =
            new AtomicReference<>(new CompletableFuture<>());

    /** Completes with the next change. Ask before reading, or what comes meanwhile is missed. */
    CompletableFuture<Void> next() {
        return next.get();
    }

    @Override
    public void changed(Set<EntryKind> hint) {
        if (hint.isEmpty()
                || hint.contains(EntryKind.LEADER)
                || hint.contains(EntryKind.MEMBER)
                || hint.contains(EntryKind.FAILOVER)) {
            next.getAndSet(new CompletableFuture<>()).complete(null);
        }
    }
}
