package io.matriarch.cli.flow;

import java.util.ArrayList;
import java.util.List;

/**
 * What a check of the store came to. Safe for use by any thread: it is read when its time is over,
 * be it that the check still runs.
 */
public final class StoreFindings {
    private final List<String> lines = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    synchronized void line(String text) {
        lines.add(text);
    }

    /**
     * @param sentence what is wrong, what follows, and what to do
     */
    synchronized void problem(String sentence) {
        problems.add(sentence);
    }

    public synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    public synchronized List<String> problems() {
        return List.copyOf(problems);
    }
}
