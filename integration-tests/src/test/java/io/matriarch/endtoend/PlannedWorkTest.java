package io.matriarch.endtoend;

import static io.matriarch.endtoend.Course.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.ToolRun;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The second half of the lab, in a new cluster. */
@Tag("real")
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PlannedWorkTest implements PlannedSteps {
    @RegisterExtension
    static final Course COURSE =
            new Course(
                    LabPlan.three()
                            .customized(
                                    (name, yaml) ->
                                            yaml.replace(
                                                    "max_connections: 50", "max_connections: 100")),
                    Lab::start);

    @Override
    public Course course() {
        return COURSE;
    }

    @Test
    @Order(31)
    void theToolRunsSqlWhereItIsAskedTo() throws Exception {
        String replica = COURSE.replicas().get(0);
        assertThat(query("select pg_is_in_recovery() as standby, null as none, 1.5 as n", replica))
                .isEqualTo("Password: \nstandby\tnone\tn\nTrue\tNone\t1.5\n");
        assertThat(query("create table t(a int); insert into t values (1), (2)", COURSE.leader()))
                .endsWith("\tdone, rows changed: 2\n");
        assertThat(query("select 1; drop table t; select nope", COURSE.leader()))
                .contains("column \"nope\" does not exist", "\tERROR, SQLSTATE: 42703\n");
        ToolRun json =
                tool("select 1 as a, now() > 'epoch' as b", "-r", "standby", "--format=json");
        assertThat(json.output()).isEqualTo("Password: \n[{\"a\": 1, \"b\": true}]\n");
        assertThat(json.code()).isZero();
        int port = COURSE.lab().member(replica).publicPostgresPort();
        assertThat(COURSE.tool("", "dsn", CLUSTER, "-m", replica).output())
                .isEqualTo("host=127.0.0.1 port=" + port + "\n");
    }

    /** What is foretold comes true, and stands in the journal afterwards. */
    @Test
    @Order(32)
    void theWhyIsTold() throws Exception {
        String leader = COURSE.leader();
        String candidate = COURSE.replicas().get(0);
        ToolRun why = COURSE.tool("", "explain", CLUSTER);
        assertThat(why.code()).as(why.output()).isZero();
        assertThat(why.output())
                .contains(leader + " has been the leader since ", " [rule ")
                .containsPattern(candidate + " (would|could) take over");

        ToolRun dry = COURSE.tool("", "switchover", CLUSTER, "--candidate", candidate, "--dry-run");
        assertThat(dry.code()).as(dry.output()).isZero();
        assertThat(dry.output())
                .contains("Switchover is possible: ", "Possible data loss: nothing");
        assertThat(COURSE.leader()).isEqualTo(leader);

        ToolRun real = COURSE.tool("", "switchover", CLUSTER, "--candidate", candidate, "--force");
        assertThat(real.code()).as(real.output()).isZero();
        COURSE.awaitLeader(candidate);
        ToolRun history = COURSE.tool("", "explain", CLUSTER, candidate, "--history");
        assertThat(history.output())
                .containsSubsequence(
                        candidate + ": replica -> primary, timeline ",
                        "the DCS confirmed the leader lease",
                        "writes were unavailable for ",
                        "the previous leader was " + leader,
                        "data loss known to this member: ");
    }

    private static String query(String sql, String member) throws Exception {
        return tool(sql, "-m", member).output();
    }

    private static ToolRun tool(String sql, String... options) throws Exception {
        List<String> words =
                new ArrayList<>(
                        List.of("query", CLUSTER, "-U", "postgres", "--password", "-c", sql));
        words.addAll(List.of(options));
        return COURSE.tool(COURSE.lab().password() + "\n", words.toArray(String[]::new));
    }
}
