package io.matriarch.engine.simulation;

import io.matriarch.engine.port.StorePort;
import java.time.Duration;

/** What lies between one machine and the store. */
final class StoreLink {
    private boolean requestsPass = true;
    private boolean repliesPass = true;
    private boolean refuses;
    private boolean slow;
    private boolean readsHang;
    private double lossRate;
    private Duration leaseDelay = Duration.ZERO;
    private Duration ttlDelay = Duration.ZERO;
    private Duration ttlReportDelay = Duration.ZERO;

    /** Requests, and with them everything, vanish. */
    void cutRequests() {
        requestsPass = false;
    }

    /** Requests arrive and take effect; their replies vanish. */
    void cutReplies() {
        repliesPass = false;
    }

    /** The lane that reads is stuck, and that of the lease is not. */
    void hangReads() {
        readsHang = true;
    }

    boolean holdsUp(StorePort.Lane lane) {
        return readsHang && lane == StorePort.Lane.VIEW;
    }

    /** Each request about the lease is so much longer on its way. */
    void delayLease(Duration delay) {
        leaseDelay = delay;
    }

    Duration delay(StorePort.Lane lane) {
        return lane == StorePort.Lane.LEASE ? leaseDelay : Duration.ZERO;
    }

    /** A new ttl takes effect this long after the daemon has configured it. */
    void applyTtlLate(Duration delay) {
        ttlDelay = delay;
    }

    Duration ttlDelay() {
        return ttlDelay;
    }

    /** The client reports the old ttl for this long after the new one has taken effect. */
    void reportTtlLate(Duration delay) {
        ttlReportDelay = delay;
    }

    Duration ttlReportDelay() {
        return ttlReportDelay;
    }

    /** Connections are refused at once. */
    void refuse() {
        refuses = true;
    }

    void slowDown() {
        slow = true;
    }

    /** Replies are lost at this rate. */
    void lose(double rate) {
        lossRate = rate;
    }

    void mend() {
        requestsPass = true;
        repliesPass = true;
        refuses = false;
        slow = false;
        readsHang = false;
        lossRate = 0;
        ttlDelay = Duration.ZERO;
        ttlReportDelay = Duration.ZERO;
        leaseDelay = Duration.ZERO;
    }

    boolean requestsPass() {
        return requestsPass && !refuses;
    }

    boolean repliesPass() {
        return repliesPass;
    }

    boolean refuses() {
        return refuses;
    }

    boolean isSlow() {
        return slow;
    }

    double lossRate() {
        return lossRate;
    }

    /** A watch can live on it. */
    boolean isWhole() {
        return requestsPass && repliesPass && !refuses;
    }
}
