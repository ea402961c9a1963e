package io.matriarch.engine.simulation;

import java.util.List;
import java.util.SplittableRandom;

/** Random numbers that depend only on a seed and on the name of the stream. */
final class RandomStream {
    private final SplittableRandom random;

    RandomStream(long seed, String name) {
        this(new SplittableRandom(new SplittableRandom(seed).nextLong() + name.hashCode()));
    }

    private RandomStream(SplittableRandom random) {
        this.random = random;
    }

    /** A new stream. How many numbers are drawn from it has no effect on this stream. */
    RandomStream split() {
        return new RandomStream(random.split());
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Both bounds are included. */
    long between(long least, long most) {
        return random.nextLong(least, most + 1);
    }

    /** Returns nanoseconds; the bounds are in milliseconds. */
    long millis(long least, long most) {
        return between(least * 1_000_000L, most * 1_000_000L);
    }

    double fraction(double least, double most) {
        return least + (most - least) * random.nextDouble();
    }
}
