package io.matriarch.engine.codec;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;

/**
 * What some texts were last found to mean: from one read of the store to the next most entries stay
 * the same. Only for values that never change. Safe for use by any thread.
 */
final class Parsed<K, V> {
    private record Pair<K, V>(K text, V value) {}

    private final AtomicReferenceArray<Pair<K, V>> kept;
    private final Function<K, V> parser;

    /**
     * @param size at most so many are kept; a newer one takes the place of an older one
     */
    Parsed(int size, Function<K, V> parser) {
        this.kept = new AtomicReferenceArray<>(size);
        this.parser = parser;
    }

    V of(K text) {
        int place = Math.floorMod(text.hashCode(), kept.length());
        Pair<K, V> pair = kept.get(place);
        if (pair == null || !pair.text().equals(text)) {
            pair = new Pair<>(text, parser.apply(text));
            kept.set(place, pair);
        }
        return pair.value();
    }
}
