package io.matriarch.dcs.library;

import io.matriarch.spi.Deadline;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A store in memory that compares a counter, as an SQL table would. */
class MemoryCasStore implements CasStore {
    final Map<String, Versioned> values = new HashMap<>();

    @Override
    public synchronized Optional<Versioned> read(String key, Deadline deadline) throws Exception {
        return Optional.ofNullable(values.get(key));
    }

    @Override
    public boolean compareAndSet(
            String key, Optional<Versioned> expected, String value, Deadline deadline)
            throws Exception {
        return apply(key, expected.map(Versioned::version), value);
    }

    synchronized boolean apply(String key, Optional<String> expected, String value) {
        if (!Optional.ofNullable(values.get(key)).map(Versioned::version).equals(expected)) {
            return false;
        }
        long version = expected.map(Long::parseLong).orElse(0L) + 1;
        values.put(key, new Versioned(value, Long.toString(version)));
        return true;
    }

    synchronized Document document(String key) {
        return values.containsKey(key)
                ? DocumentFormat.decode(key, values.get(key).value())
                : new Document();
    }

    @Override
    public void close() throws Exception {}
}
