package io.matriarch.planted.dcs.library;

import io.matriarch.planted.dcs.etcd.Backend;

/** Violates two rules: the plug-in library uses only the SPI, and reads no wall clock. */
record ExpiresByWallClock(Backend backend, long expiry) {
    boolean isExpired() {
        return System.currentTimeMillis() > expiry;
    }
}
