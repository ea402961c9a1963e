package io.matriarch.planted.daemon;

import io.matriarch.planted.postgres.os.UsesAHigherPackage;

/** Breaks: outside code uses only entry types. */
record UsesAnInternalClass(UsesAHigherPackage internal) {}
