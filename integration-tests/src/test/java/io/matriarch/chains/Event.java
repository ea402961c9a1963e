package io.matriarch.chains;

/** One step of a chain. Its text is the keyword of the action, and {@code =} with its argument. */
sealed interface Event {
    /** An action without an argument. */
    enum OnCluster implements Event {
        /** Writes so much WAL that a crash is handed over, and that a spread checkpoint begins. */
        BACKLOG,
        CHECKPOINT,
        /** Begins a checkpoint that lasts for the next events. */
        SPREAD_CHECKPOINT,
        /** Runs {@code CHECKPOINT} on each standby. */
        RESTARTPOINT,
        /** Waits until each running member that is not stalled has replayed the primary's WAL. */
        CATCH_UP,
        /** Kills a backend of the primary. */
        CRASH_BACKEND,
        /** Starts each member that is stopped or without power. */
        START,
        /** Ends each stall. */
        UNSTALL,
        REPOSITORY_AWAY,
        REPOSITORY_BACK;

        @Override
        public String text() {
            return Keywords.of(this);
        }
    }

    /** What can happen to one member. */
    enum Action {
        CRASH_POSTMASTER,
        SWITCHOVER,
        /** A manual failover, which confirms the loss of the commits that the member lacks. */
        FAILOVER,
        /** Kills all processes of the member. */
        POWER_LOSS,
        /** A power loss after which the member never returns. */
        LOSE_HOST,
        /** Sends SIGTERM to the daemon, which stops PostgreSQL. */
        STOP,
        /** The member receives no WAL from other members, but still reaches the archive. */
        STALL;

        Event on(Role role) {
            return new OnMember(this, role);
        }
    }

    record OnMember(Action action, Role role) implements Event {
        @Override
        public String text() {
            return Keywords.of(action) + "=" + Keywords.of(role);
        }
    }

    /** Lets the clients write. */
    record Pause(int seconds) implements Event {
        @Override
        public String text() {
            return "pause=" + seconds;
        }
    }

    record WriteWal(int megabytes) implements Event {
        @Override
        public String text() {
            return "write-wal=" + megabytes;
        }
    }

    String text();

    static Event parse(String text) {
        String[] parts = text.split("=", 2);
        if (parts.length == 1) {
            return Keywords.parse(OnCluster.class, text);
        }
        return switch (parts[0]) {
            case "pause" -> new Pause(Integer.parseInt(parts[1]));
            case "write-wal" -> new WriteWal(Integer.parseInt(parts[1]));
            default ->
                    Keywords.parse(Action.class, parts[0]).on(Keywords.parse(Role.class, parts[1]));
        };
    }
}
