package io.matriarch.cli.view;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.Format;
import io.matriarch.cli.terminal.RowPrinter;
import io.matriarch.engine.api.ClusterMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What {@code list} and {@code topology} print of one cluster. */
public final class MemberListing {
    private final ClusterPicture picture;
    private final List<ClusterMember> members;

    public MemberListing(ClusterPicture picture) {
        this(picture, Optional.empty());
    }

    /** Lists only the members of the site, if one is given. */
    MemberListing(ClusterPicture picture, Optional<String> site) {
        this.picture = picture;
        this.members =
                picture.document().members().stream()
                        .filter(member -> site.isEmpty() || site.equals(member.key().site()))
                        .toList();
    }

    public void print(Console console, Format format, boolean extended) {

        MemberRows rows = MemberRows.of(picture, members, extended, format);
        switch (format) {
            case PRETTY, TOPOLOGY -> printBox(console, rows);
            case TSV -> console.line(printer(rows).tsv());
            case JSON -> console.line(printer(rows).json(false));
            case YAML, YML -> console.line(printer(rows).yaml(false));
        }
    }

    private static RowPrinter printer(MemberRows rows) {
        return new RowPrinter(rows.columns(), rows.rows());
    }

    private void printBox(Console console, MemberRows rows) {
        List<String> columns = new ArrayList<>(rows.columns());
        columns.remove(MemberRows.CLUSTER);
        console.line(new RowPrinter(columns, rows.rows()).box(title()));
        picture.footer().forEach(console::line);
    }

    private String title() {
        List<String> sites = MemberRows.sites(members);
        String site =
                sites.size() == 1 && !sites.get(0).isEmpty() ? " Site: " + sites.get(0) + "," : "";
        return site + " Cluster: " + picture.cluster() + " (" + picture.identity() + ") ";
    }
}
