package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.engine.host.Fact;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Adds the changes of each host to a plan, and refuses those that are not safe. Pure. */
record HostChecks(Facts facts, ApplyPlan plan, boolean overwrite) {
    private static final List<String> FIXED =
            List.of("namespace", "postgresql.data_dir", "postgresql.config_dir", "raft.data_dir");

    void check(Node node) {
        HostFacts host = node.host();
        String where = "%s (%s)".formatted(node.name(), host.address());
        host.get(Fact.ERROR).lines().forEach(error -> plan.refuse("%s: %s", where, error));
        checkStart(node, where);
        if (facts.nodes().stream().filter(it -> it.host().address().equals(host.address())).count()
                > 1) {
            plan.refuse("several members have the host %s; each needs its own", host.address());
        } else if (host.has(Fact.UNREACHABLE)) {
            String reason = host.get(Fact.UNREACHABLE);
            plan.refuse(
                    "could not inspect %s at %s%s",
                    node.name(),
                    reason,
                    reason.contains("ssh: connect to host")
                                    || reason.contains("ssh: Could not resolve")
                            ? "; if this host is down for now, add --skip %s; if it is lost, remove or replace it in cluster.yml"
                                    .formatted(node.name())
                            : "");
        } else if (host.belongsTo(facts.files())) {
            checkTls(node, where);
            checkSettings(node, where);
        } else if (host.has(Fact.CONFIG) || node.runs()) {
            plan.refuse(
                    "%s is configured for another cluster or CA, or its matriarch.yml is unreadable; if a colleague has replaced the CA, get the newest copy of \"secrets\"; otherwise check the address, or stop the daemon there and move that file away",
                    where);
        }
    }

    private void checkStart(Node node, String where) {
        if (!node.stays() && facts.systemId().isEmpty() && node.host().has(Fact.SYSTEM_ID)) {
            // The remedies for a new member would keep that server from starting.
            plan.refuse(
                    "%s: %s has a database; leave that server and its service as they are, and either choose another postgresql.data_dir, or take it over with \"matriarchctl generate cluster --from %s\"",
                    where, node.wanted().get("postgresql.data_dir"), node.name());
            return;
        }
        if (facts.takeover().isPresent()
                && !node.stays()
                && node.host().has(Fact.SYSTEM_ID)
                && !facts.takeover().get().equals(node)) {
            plan.refuse(
                    "%s: %s has another database; if that is only the empty one of Debian's package, remove it with pg_dropcluster --stop",
                    where, node.wanted().get("postgresql.data_dir"));
            return;
        }
        boolean takenOver = facts.takeover().equals(Optional.of(node));
        boolean isNew = !node.stays() || facts.systemId().isEmpty();
        // With its own address and socket directory, a member can share the port number.
        boolean defaultSocket =
                node.wanted().settings().keySet().stream()
                        .filter(path -> path.endsWith(".unix_socket_directories"))
                        .allMatch(
                                path ->
                                        node.wanted()
                                                .get(path)
                                                .matches(".*run/postgresql/?(,.*)?"));
        report(node.host().get(Fact.OBSTACLE), where, isNew);
        report(takenOver ? "" : node.host().bootConflicts(), where, isNew);
        report(node.host().get(Fact.PORT_CONFLICT), where, isNew && defaultSocket);
        report(node.host().get(Fact.WARNING), where, false);
        if (node.stays() && !takenOver && !node.host().has(Fact.ENABLED)) {
            show(node, "enable the unit matriarch, so that it starts at boot");
        }
    }

    private void report(String lines, String where, boolean refuse) {
        lines.lines().forEach(line -> plan.refuseIf(refuse, where + ": " + line));
    }

    /** Needs the facts of the cluster. */
    void checkData(Node node) {
        HostFacts host = node.host();
        if (!node.stays()
                && host.has(Fact.SYSTEM_ID)
                && !facts.systemId().equals(Optional.of(host.get(Fact.SYSTEM_ID)))) {
            plan.refuse(
                    "%s on %s has a database that is not from this cluster; move it away",
                    node.wanted().get("postgresql.data_dir"), host.address());
        }
        facts.nodes().stream()
                .filter(Node::stays)
                .map(it -> it.host().get(Fact.DATA_VERSION))
                .max(Comparator.naturalOrder())
                .filter(
                        version ->
                                !version.isEmpty()
                                        && host.has(Fact.VERSION)
                                        && !version.equals(host.get(Fact.VERSION)))
                .ifPresent(
                        version ->
                                plan.refuse(
                                        "postgresql.bin_dir has PostgreSQL %s, but the cluster has %s; correct it in cluster.yml, or run \"matriarchctl upgrade\" first",
                                        host.get(Fact.VERSION), version));
    }

    private void checkTls(Node node, String where) {
        List<String> trusted = HostFacts.certificates(node.host().get(Fact.CA));
        if (!trusted.containsAll(HostFacts.certificates(facts.files().signer()))) {
            plan.refuse(
                    "%s does not trust the new CA yet; repeat the run with --add-ca first", where);
        }
        if (!overwrite && !node.certificates(ClusterConfigs.CA_CERTIFICATE).containsAll(trusted)) {
            plan.refuse(
                    "ca.crt on %s has a CA that this directory does not manage; use the newest copy of the directory, or remove that CA with --overwrite",
                    where);
        }
        node.tlsChanges().forEach(file -> show(node, "new " + file));
    }

    private void checkSettings(Node node, String where) {
        ConfigFile installed = node.host().config();
        String name = installed.get("name");
        if (!name.equals(node.name())
                && facts.nodes().stream().anyMatch(it -> it.name().equals(name))) {
            plan.refuse(
                    "the host of %s has the configuration of %s; correct the hosts in cluster.yml, or move one member at a time",
                    where, name);
        }
        boolean sameKind = node.host().identity().isWitness() == node.spec().witness();
        if (node.isEdited() && node.hasOtherSettings() && !overwrite) {
            plan.refuse("%s", installed.editTo(node.wanted(), "matriarch.yml on " + where));
        } else if (node.isEdited() && !node.hasOtherSettings()) {
            show(node, "the comments and the layout of matriarch.yml");
        }
        if (sameKind || node.isEdited()) {
            installed.differenceTo(node.wanted()).stream()
                    .filter(line -> node.isEdited() || takesEffect(line))
                    .forEach(line -> show(node, line));
        }
        if (sameKind && facts.systemId().isPresent()) {
            node.changes().forEach(path -> checkChange(node, path));
        }
    }

    /** The plan shows the changes of the members and of the dynamic configuration separately. */
    private boolean takesEffect(String change) {
        String path = change.substring(0, change.indexOf(": "));
        return !Node.ADDRESS_LISTS.contains(path)
                && (facts.systemId().isEmpty()
                        || !path.startsWith(DynamicSettings.PREFIX)
                                && !DynamicSettings.isDynamicOnly(path));
    }

    private void checkChange(Node node, String path) {
        String dcs = facts.files().cluster().dcs() + ".";
        if (FIXED.contains(path)
                || path.startsWith(dcs)
                        && node.host().config().settings().keySet().stream()
                                .noneMatch(it -> it.startsWith(dcs))) {
            plan.refuse(
                    "apply cannot change %s of an existing member; undo that edit, or first make the change on the hosts",
                    path);
        } else if (path.matches("(postgresql|restapi).authentication.*\\.password")
                && node.wanted().get(path).isEmpty()) {
            plan.refuse("%s is missing from cluster.yml", path);
        }
    }

    private void show(Node node, String change) {
        plan.changes.computeIfAbsent(change, it -> new ArrayList<>()).add(node.name());
    }
}
