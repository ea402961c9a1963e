package io.matriarch.cli.apply;

import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.model.ClusterView;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Refuses a section {@code backup} that cannot work, or that would replace something. Pure. */
record BackupChecks(Facts facts, BackupSection section, ApplyPlan plan) {
    private static final String ARCHIVE_COMMAND = Node.PARAMETERS + "archive_command";
    private static final String BOOTSTRAP = "bootstrap.dcs.";

    /** Whether a member with this configuration archives with the generated file. */
    static boolean archives(Facts facts, ConfigFile config) {
        return config.get(ARCHIVE_COMMAND)
                .contains(BackupFiles.path(facts.files().cluster(), BackupSection.CONFIG));
    }

    void checkHosts(List<BackupHost> hosts) {
        for (BackupHost host : hosts) {
            host.get(Fact.ERROR).lines().forEach(error -> plan.refuse("%s: %s", host, error));
            String trusted =
                    facts.files().of(facts.nodes().get(0).spec(), ClusterConfigs.CA_CERTIFICATE);
            if (host.has(Fact.CLUSTER_CA)
                    && Collections.disjoint(
                            HostFacts.certificates(host.get(Fact.CLUSTER_CA)),
                            HostFacts.certificates(trusted))) {
                plan.edits.add(
                        "%s backs up a cluster with this name and another CA; if that cluster is gone or is this one, use --overwrite"
                                .formatted(host));
            }
            if (!host.isMember()
                    && host.has(Fact.REPOSITORY)
                    && !host.get(Fact.REPOSITORY).equals(section.repository().location())
                    && hosts.stream().noneMatch(it -> it.isMember() && it.has(Fact.REPOSITORY))) {
                plan.edits.add(
                        "%s backs up a cluster with this name to %s, which would stop; choose another host or cluster name, or use --overwrite if that cluster is gone"
                                .formatted(host, host.get(Fact.REPOSITORY)));
            }
            if (host.has(Fact.CRON) && !host.files().exist()) {
                plan.warn(
                        "%s on %s runs pgBackRest; remove this cluster's jobs there, because they expire backups by their own rules",
                        host.get(Fact.CRON).replace("\n", ", "), host);
            }
        }
        List<BackupHost> known = hosts.stream().filter(it -> it.has(Fact.VERSION)).toList();
        if (section.repository().host().isPresent()
                && known.stream().map(it -> it.get(Fact.VERSION)).distinct().count() > 1) {
            plan.refuse(
                    "a repository host needs the same version of pgBackRest on all hosts, but %s",
                    known.stream()
                            .map(it -> it + " has " + it.get(Fact.VERSION))
                            .collect(Collectors.joining(", ")));
        }
        if (section.options().containsKey("archive-push-queue-max")) {
            plan.warn(
                    "with archive-push-queue-max, pgBackRest drops WAL during a long outage of the repository");
        }
    }

    /** The operator's settings win over those of the section, and the section over the rest. */
    void checkSettings(Node member, BackupHost host) {
        ConfigFile wanted = member.wanted();
        Map<String, Object> own =
                ConfigText.flat(section.settings(facts.files().cluster(), member.spec()));
        for (String path : List.of("restore.tool", "restore.command", "restore.name")) {
            if (!wanted.get(path).equals(own.getOrDefault(path, ""))) {
                refuseSetting(path);
            }
        }
        if (!archives(facts, wanted)) {
            refuseSetting(ARCHIVE_COMMAND);
        }
        checkArchiveMode(member);
        if (facts.hosts().anyMatch(it -> archives(facts, it.config()))) {
            return;
        }
        if (host.has(Fact.ARCHIVE_COMMAND)) {
            refuseToReplace(ARCHIVE_COMMAND);
        }
        Map<String, Object> dynamic =
                facts.cluster()
                        .view()
                        .flatMap(ClusterView::config)
                        .map(ConfigText::flat)
                        .orElse(wanted.settings());
        dynamic.forEach(
                (key, value) -> {
                    String path = key.replace(BOOTSTRAP, "");
                    // A local recovery_conf replaces the whole dynamic one.
                    if (path.matches(
                                    "postgresql.(recovery_conf.*|parameters.(archive_(command|timeout)|restore_command))")
                            && !wanted.get(path).equals(value.toString())) {
                        refuseToReplace(path);
                    }
                });
    }

    private void checkArchiveMode(Node member) {
        String path = Node.PARAMETERS + "archive_mode";
        String mode = member.wanted().get(path);
        if (!mode.matches("on|true|always")) {
            refuseSetting(path);
        } else if (mode.equals("always")
                && !facts.isStandbyCluster()
                && !"n".equals(section.options().get("archive-mode-check"))) {
            plan.refuseIf(
                    !member.host().config().get(path).equals(mode),
                    "pgBackRest takes no backup with archive_mode: always, because the standbys' WAL files can differ from the primary's; remove that parameter from cluster.yml");
        }
    }

    private void refuseSetting(String path) {
        plan.refuse(
                "%s in cluster.yml conflicts with the section \"backup\"; remove one of them",
                path);
    }

    /** The value is not shown, because a command can have a password. */
    private void refuseToReplace(String path) {
        plan.edits.add(
                "the cluster has its own %s, which the section \"backup\" would override; to allow that, use --overwrite"
                        .formatted(path));
    }
}
