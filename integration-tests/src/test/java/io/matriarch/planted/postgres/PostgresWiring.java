package io.matriarch.planted.postgres;

/** Gives itself to a class that it has created. */
final class PostgresWiring {
    record Port(PostgresWiring everything) {}
}
