package io.matriarch.dcs.library;

import io.matriarch.spi.DcsListener;
import io.matriarch.spi.Ticker;
import java.util.Set;

/** Calls the listener when a document shows that a watched entry has changed. Thread-safe. */
final class ChangeNotifier {
    private final Ticker ticker;
    private final DcsListener listener;
    private Document latest = new Document();
    private long receivedAt;

    /** Whether the next document causes a hint in any case: at the start, and after a failure. */
    private boolean interrupted = true;

    ChangeNotifier(Ticker ticker, DcsListener listener) {
        this.ticker = ticker;
        this.listener = listener;
        this.receivedAt = ticker.nanos();
    }

    void observe(Document document, long sentAt) {
        if (isNews(document, sentAt)) {
            listener.changed(Set.of());
        }
    }

    private synchronized boolean isNews(Document document, long sentAt) {
        // A lower revision from a later request is no overtaken reply: the store was restored.
        if (document.revision < latest.revision && sentAt - receivedAt < 0) {
            return false;
        }
        boolean news = interrupted || !document.watchedChange.equals(latest.watchedChange);
        interrupted = false;
        latest = document;
        receivedAt = ticker.nanos();
        return news;
    }

    /** The contract demands a hint after each recovery (N4). */
    synchronized void readFailed() {
        interrupted = true;
    }
}
