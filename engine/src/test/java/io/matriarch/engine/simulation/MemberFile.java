package io.matriarch.engine.simulation;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.dynamic.NewClusterConfig;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.MemberOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * What the operator has written into a simulated member's file. The real code merges it.
 *
 * @param restoresBackups create_replica_methods has a method that needs no leader
 * @param lacksWatchdog the file requires a watchdog device that does not exist
 * @param members the addresses of {@code ctl.members}
 */
record MemberFile(
        String name,
        String host,
        Tags tags,
        Map<String, Object> bootstrap,
        Node.Mending mending,
        boolean restoresBackups,
        boolean lacksWatchdog,
        List<String> members,
        Optional<String> site) {
    private static final Map<String, LocalConfig> BY_HOST = new ConcurrentHashMap<>();

    LocalConfig config() {
        LocalConfig base = BY_HOST.computeIfAbsent(host, MemberFile::load);
        Map<String, Object> postgresql = new HashMap<>(base.postgresqlSection());
        postgresql.put("use_pg_rewind", mending == Node.Mending.REWIND);
        postgresql.put("remove_data_directory_on_diverged_timelines", mending == Node.Mending.COPY);
        if (restoresBackups) {
            postgresql.put("create_replica_methods", List.of("backup", "basebackup"));
            postgresql.put("backup", Map.of("command", "restore", "no_leader", true));
        }
        Optional<String> none = Optional.empty();
        return new LocalConfig(
                name,
                StoreService.SCOPE,
                base.restapi(),
                new CtlConfig(false, none, none, none, none, none, none, members),
                base.dcs(),
                Optional.of(
                        new BootstrapConfig(
                                bootstrap, "initdb", Map.of(), List.of(), List.of(), none)),
                base.postgresql(),
                tags,
                lacksWatchdog
                        ? new WatchdogConfig(WatchdogConfig.Mode.REQUIRED, "/dev/none", 5, false)
                        : WatchdogConfig.OFF,
                base.log(),
                postgresql,
                Optional.empty(),
                Optional.empty(),
                site,
                Map.of());
    }

    /** What the HA loop makes of it before it has a dynamic configuration. */
    MemberOptions options() {
        return new MemberOptions(
                name,
                StoreService.SCOPE.name(),
                "postgres://" + host + ":5432/postgres",
                "http://" + host + ":8008/patroni",
                Optional.empty(),
                tags,
                Optional.of(bootstrap),
                NewClusterConfig.of(config()),
                mending == Node.Mending.REWIND,
                mending == Node.Mending.COPY,
                false,
                restoresBackups,
                lacksWatchdog ? List.of("watchdog.mode") : List.of(),
                members.stream().collect(Collectors.toMap(url -> url, url -> url)),
                site.map(Placement::in).orElse(Placement.NONE),
                Optional.empty(),
                false);
    }

    private static LocalConfig load(String host) {
        String yaml =
                """
                name: any
                scope: any
                restapi: {listen: '%1$s:8008', authentication: {username: any, password: any}}
                etcd3: {host: 'dcs:2379'}
                postgresql: {listen: '%1$s:5432', data_dir: /data, authentication: {replication: {username: any, password: any}}}
                """
                        .formatted(host);
        return ConfigLoader.load(Optional.empty(), ConfigLoader.inline(yaml), false).config();
    }
}
