package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostRequest;
import io.matriarch.engine.host.MemberRequest;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the hosts that would get a database whose locale they do not have. */
record LocaleCheck(Ssh ssh, Facts facts) {
    private static final String IN_USE =
            """
            SELECT unnest(ARRAY[datcollate, datctype]::text[]) FROM pg_catalog.pg_database WHERE datallowconn
            UNION SELECT reset_val FROM pg_catalog.pg_settings WHERE name IN ('lc_messages', 'lc_monetary', 'lc_numeric', 'lc_time')""";

    /** An option of initdb, as text or as a mapping. */
    private static final Pattern OPTION = Pattern.compile("\\{?(?:locale|lc-[a-z]+)=(.*?)}?");

    List<String> errors() {
        List<Node> empty =
                facts.nodes().stream()
                        .filter(
                                node ->
                                        node.host().has(Fact.VERSION)
                                                && !node.host().has(Fact.SYSTEM_ID))
                        .toList();
        if (empty.isEmpty()) {
            return List.of();
        }
        List<String> locales =
                facts.systemId().isEmpty() ? ofInitdb(empty.get(0).wanted()) : inUse();
        return AtOnce.ask(empty, node -> missing(node, locales)).stream()
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> ofInitdb(ConfigFile config) {
        return config.list("bootstrap.initdb").stream()
                .map(OPTION::matcher)
                .filter(Matcher::matches)
                .map(option -> option.group(1))
                .toList();
    }

    /** Without a leader no member joins, and the next plan checks again. */
    private List<String> inUse() {
        return LeaderSql.of(ssh, facts, facts.cluster().view())
                .filter(sql -> facts.cluster().outage().isEmpty() || facts.takeover().isPresent())
                .map(sql -> sql.run(Stream.of(IN_USE)))
                .orElse(List.of());
    }

    private List<String> missing(Node node, List<String> locales) {
        HostRequest request =
                new MemberRequest.CheckLocales(node.wanted().get("postgresql.bin_dir"), locales);
        return Fact.MISSING
                .in(ssh.call(node.spec().host(), request))
                .lines()
                .map(
                        locale ->
                                "%s (%s) lacks the cluster's locale \"%s\"; on Debian, add it to /etc/locale.gen and run locale-gen; on RHEL, install its glibc-langpack"
                                        .formatted(node.name(), node.spec().host(), locale))
                .toList();
    }
}
