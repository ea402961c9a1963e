package io.matriarch.planted.postgres.os;

import io.matriarch.planted.postgres.Server;

/** Breaks: a package uses only those below it. */
public record UsesAHigherPackage(Server server) {}
