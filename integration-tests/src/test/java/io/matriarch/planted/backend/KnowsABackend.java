package io.matriarch.planted.backend;

import io.matriarch.planted.dcs.etcd.Backend;

/** Breaks: what backends share sees spi only. */
record KnowsABackend(Backend known) {}
