package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.Lab;
import io.matriarch.lab.ToolRun;
import java.util.concurrent.Callable;

/** Runs {@code matriarchctl restart --rolling} on a cluster, and checks what it did. */
public final class RollingRestarts {
    private final TestCluster cluster;

    public RollingRestarts(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Checks the number of switchovers, and that one member at a time is down. */
    public String assertRolls(int switchovers, Callable<String> restart) throws Exception {
        int before = timeline();
        try (DownMembers down = new DownMembers(cluster.lab())) {
            String output = restart.call();
            assertThat(down.seen()).isNotEmpty().allMatch(members -> members.size() == 1);
            assertThat(timeline()).isEqualTo(before + switchovers);
            return output;
        }
    }

    private int timeline() throws Exception {
        String segment =
                cluster.awaitPrimary(cluster.nodes())
                        .value("select pg_walfile_name(pg_current_wal_lsn())");
        return Integer.parseInt(segment.substring(0, 8), 16);
    }

    public void assertOnAll(String parameter, String value) throws Exception {
        for (Node node : cluster.nodes()) {
            assertThat(node.value("show " + parameter)).as(node.name()).isEqualTo(value);
            assertThat(node.request("GET", "/patroni", "").body())
                    .doesNotContain("pending_restart");
        }
    }

    /** Runs {@code edit-config} with these options, and restarts the members that need it. */
    public String change(String... options) throws Exception {
        return change(cluster.lab(), options);
    }

    static String change(Lab lab, String... options) throws Exception {
        String edit = "edit-config --force " + String.join(" ", options);
        assertThat(tool(lab, edit.split(" ")).code()).isZero();
        ToolRun run = tool(lab, "restart", "demo", "--rolling", "--pending", "--force");
        assertThat(run.code()).as(run.output()).isZero();
        return run.output();
    }

    static ToolRun tool(Lab lab, String... arguments) throws Exception {
        ToolRun run = lab.tool("", arguments);
        System.out.println("$ matriarchctl " + String.join(" ", arguments) + "\n" + run.output());
        return run;
    }
}
