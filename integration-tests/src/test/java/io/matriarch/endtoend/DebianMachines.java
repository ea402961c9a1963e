package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first path of somebody whose PostgreSQL was installed by Debian's packages: it runs, with
 * data, settings and a tablespace, when the first daemon is started beside it. The other machines
 * have the packages too, but nothing in their data directories, which lie on other volumes: behind
 * a link, and at the root of one.
 */
final class DebianMachines implements Course.Opening, AutoCloseable {
    private static final Pattern REMEDY =
            Pattern.compile("start\\.conf is set to \"auto\".* run: (.*)");

    private static final Pattern LATER = Pattern.compile("convenient time, run: matriarchctl (.*)");

    private final StepTable steps;
    private final Map<String, DebianHost> hosts = new LinkedHashMap<>();
    private String systemIdentifier;

    DebianMachines(StepTable steps) {
        this.steps = steps;
    }

    /** Of the data that were there first. */
    String systemIdentifier() {
        return systemIdentifier;
    }

    @Override
    public void open(Lab lab) throws Exception {
        lab.startStoreOnly();
        Path tool = lab.directory().resolve("ctl.yml");
        Files.writeString(
                tool,
                Files.readString(tool)
                        .replaceFirst("scope: .*", "scope: " + TaughtFile.SCOPE)
                        .replaceFirst("namespace: .*", "namespace: " + TaughtFile.NAMESPACE));
        LectureSteps.takeNotes(lab);
        for (LabMember member : lab.members()) {
            DebianHost host = DebianHost.open(lab, member.name());
            hosts.put(member.name(), host);
            lab.house(member.name(), host.entrance());
            host.createCluster(member.postgresPort());
            Path data = hosts.size() == 1 ? host.outside(host.data()) : empty(host);
            Files.createSymbolicLink(lab.directory().resolve(member.name()), data);
        }
        String first = lab.members().get(0).name();
        use(hosts.get(first));
        steps.saw("installed", "PostgreSQL of the packages runs on " + first + ", with data");
        takeOver(lab, first);
        for (LabMember member : lab.members()) {
            if (!member.name().equals(first)) {
                lab.startDaemon(member);
            }
        }
        lab.awaitWhole(Course.PATIENCE);
        for (DebianHost host : hosts.values()) {
            assertThat(host.run("grep -v '^#' " + host.configuration() + "/start.conf").strip())
                    .isEqualTo("manual");
            await("the end of the package's registration")
                    .atMost(Course.PATIENCE)
                    .until(() -> host.run("pg_lsclusters --no-header").isBlank());
            host.dropCluster();
            assertThat(host.run("ls " + host.data() + "/")).contains("PG_VERSION", "global");
        }
        steps.saw("copied", "the other members have filled their empty directories and stream");
    }

    /**
     * The operator has removed what the installation made.
     *
     * @return where the data will lie, seen from outside
     */
    private Path empty(DebianHost host) throws Exception {
        host.run("rm -rf " + host.data() + "/*");
        if (hosts.size() > 2) {
            return host.mount(host.data());
        }
        host.run(
                "cd $(dirname %s); mkdir -p ../volume/main; rmdir main; ln -s ../volume/main main"
                        .formatted(host.data()));
        return host.outside(host.data());
    }

    private void use(DebianHost host) throws Exception {
        host.run("echo 'work_mem = 6MB' >%s/conf.d/ours.conf".formatted(host.configuration()));
        DebianHost.lostAndFound(host.outside(host.data()));
        host.startCluster();
        host.run("mkdir /var/lib/postgresql/space");
        host.sql("create tablespace space location '/var/lib/postgresql/space'");
        host.sql(
                "create table lesson (note text) tablespace space;"
                        + " insert into lesson values ('kept')");
        systemIdentifier = host.sql("select system_identifier from pg_control_system()");
    }

    private void takeOver(Lab lab, String first) throws Exception {
        DebianHost host = hosts.get(first);
        String started = host.sql("select pg_postmaster_start_time()");
        lab.startDaemon(lab.member(first));
        String remedy = said(lab, first, REMEDY);
        assertThat(host.run("ls " + host.data()))
                .doesNotContain("postgresql.base.conf", "standby.signal", "pg_hba.conf");
        assertThat(host.sql("select rolname from pg_authid where rolpassword is not null"))
                .isEmpty();
        steps.saw("first start", "nothing is changed yet; the log says what to run: " + remedy);
        host.run(remedy);
        lab.await(first + " leading", Course.PATIENCE, p -> p.leader().isPresent());
        assertThat(host.sql("select pg_postmaster_start_time()")).isEqualTo(started);
        steps.saw("taken over", first + " leads, and its PostgreSQL was not restarted");

        assertThat(host.run("ls " + host.configuration())).doesNotContain("unregistered");
        List<String> words = List.of(said(lab, first, LATER).split(" "));
        ToolRun restart = lab.tool("\ny\n\n", words.toArray(String[]::new));
        assertThat(restart.output()).contains("Success: restart on member " + first);
        lab.await(first + " leading", Course.PATIENCE, p -> p.leader().isPresent());
        steps.saw("restarted", "as the log had asked for; now it has the cluster's configuration");
    }

    /** As an operator would, beside the daemon's back. */
    void stopServer(String member) throws Exception {
        hosts.get(member).stopCluster();
    }

    /** What the daemon's log says to run. */
    private static String said(Lab lab, String member, Pattern command) {
        Path log = lab.directory().resolve(member + ".log");
        return await(command.pattern())
                .atMost(Course.PATIENCE)
                .until(
                        () -> {
                            Matcher said = command.matcher(Files.readString(log));
                            return said.find() ? said.group(1) : "";
                        },
                        text -> !text.isEmpty());
    }

    @Override
    public void close() throws IOException {
        for (DebianHost host : List.copyOf(hosts.values())) {
            host.close();
        }
    }
}
