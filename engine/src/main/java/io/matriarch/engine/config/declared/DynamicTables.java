package io.matriarch.engine.config.declared;

import java.util.Map;

/** The dynamic configuration, which all members of a cluster share. */
final class DynamicTables {
    private static final String SHARED =
            """
            ttl | integer 20.. s | 30 | once | how long a lease holds; at least `loop_wait` + 2 × `retry_timeout`, or these are lowered
            short_ttl | integer 3.. s | | once | a shorter lease, for clusters without members of the peer, which go on with `ttl`
            loop_wait | integer 1.. s | 10 | once | longest time between two looks at the cluster
            retry_timeout | integer 3.. s | 10 | once | how long the store and PostgreSQL may be silent
            maximum_lag_on_failover | integer 0.. bytes | 1048576 | once | a standby that is farther behind does not become leader by itself
            maximum_lag_on_syncnode | integer -1.. bytes | -1 | once | commits do not wait for a standby that is farther behind; 0 and less = for any
            maximum_silence_on_syncnode | integer 1.. s | 5 | once | nor for one that confirms nothing for so long
            maximum_lag_on_slot | size | 1GB | once | a slot that holds back more WAL is named ([slots.md](slots.md))
            check_timeline | boolean | off | once | a member on an older timeline does not become leader
            primary_start_timeout | integer 0.. s | 300 | once | how long a crashed primary may take to come back; 0 = another one takes over at once
            master_start_timeout | integer 0.. s | | once | older name of the same
            primary_stop_timeout | integer s | 0 | once | how long a leader may take to stop its server; 0 and less = as long as its lease
            master_stop_timeout | integer s | | once | older name of the same
            primary_race_backoff | integer 0.. s | 0 | once | how long the others wait for a leader that has lost its lease while they still receive what it writes
            synchronous_mode | boolean quorum | off | once | commits wait for standbys ([synchronous.md](synchronous.md))
            synchronous_mode_strict | boolean | off | once | also while there is none
            synchronous_node_count | integer 1.. | 1 | once | for how many
            failsafe_mode | boolean | off | once | writes go on without the store as long as all members agree ([failsafe.md](failsafe.md))
            pause | boolean | off | once | set by `matriarchctl pause`
            max_timelines_history | integer 0.. | 0 | once | how many entries `/history` keeps; 0 = all
            member_slots_ttl | time | 30min | once | how long the slot of an absent member is kept
            slots | mapping | | once | further replication slots, by name ([slots.md](slots.md))
            permanent_slots | mapping | | once | older name of the same
            permanent_replication_slots | mapping | | once | likewise
            ignore_slots | list | | once | slots that are left alone
            standby_cluster | section | | each | the cluster follows another one and takes no writes ([standby-cluster.md](standby-cluster.md))
            postgresql | section | | each | what all members have in common; `postgresql` of a member's file wins
            """;

    private static final String STANDBY_CLUSTER =
            """
            host | texts | | once | members of the other cluster; whichever takes writes is followed
            port | texts | 5432 | once | one for all of them, or one for each
            primary_slot_name | text | | once | a slot that the other cluster keeps for the leader of this one
            create_replica_methods | texts | basebackup | copy | ways to copy a member of this cluster, in order ([replica-creation.md](replica-creation.md))
            restore_command | text | | once | where all members of this cluster find archived WAL; enough by itself, without `host`
            archive_cleanup_command | text | | once | likewise, what is done with WAL that nobody needs
            recovery_min_apply_delay | text | | once | the leader applies what it has received only after this time
            """;

    /** Of these all members must agree; what a member's own file says of them does not count. */
    private static final String CONTROLLED =
            """
            wal_level | word replica logical hot_standby | replica | server |
            hot_standby | boolean | on | server | cannot be turned off
            max_connections | integer 25.. | 100 | server |
            max_wal_senders | integer 3.. | 10 | server |
            max_prepared_transactions | integer 0.. | 0 | server |
            max_locks_per_transaction | integer 32.. | 64 | server |
            track_commit_timestamp | boolean | off | server |
            max_replication_slots | integer 4.. | 10 | server |
            max_worker_processes | integer 2.. | 8 | server |
            wal_log_hints | boolean | on | server |
            wal_keep_segments | integer 1.. | 8 | reload | of PostgreSQL 12; converted from and to `wal_keep_size`
            wal_keep_size | text | 128MB | reload | 16 MB or more
            """;

    private DynamicTables() {}

    static void addTo(Map<String, String> tables, String path) {
        tables.put(path, SHARED);
        tables.put(path + ".postgresql.parameters", CONTROLLED);
        tables.put(path + ".standby_cluster", STANDBY_CLUSTER);
    }
}
