package io.matriarch.engine.model;

import java.util.Locale;

/** A check that the local PostgreSQL does not hang. Any response passes, also an error. */
public enum HealthProbe {
    /** A new connection gets a response. */
    CONNECTION("new connections get no response"),
    /** A small write with fsync returns in the data directory. */
    DATA_DISK("a write to the data directory does not return"),
    /** A small write with fsync returns in {@code pg_wal}. */
    WAL_DISK("a write to the WAL directory does not return"),
    /** The flush position advances while commits wait for it. */
    WAL_FLUSH("commits wait for a WAL flush that does not finish");

    private final String symptom;

    HealthProbe(String symptom) {
        this.symptom = symptom;
    }

    /** The name in the REST API and in metrics. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What a failure means, as a part of a sentence. */
    public String symptom() {
        return symptom;
    }
}
