package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;

/** Runs {@code apply} while a client on the admin host writes, and checks what the client saw. */
final class Chores {
    /** Each write has a new connection, and tries the last primary first. */
    private static final String WRITER =
            """
            cp demo/ca.crt client-ca.crt
            cat >writer <<'END'
            export PGUSER=app PGPASSWORD=app PGDATABASE=postgres PGCONNECT_TIMEOUT=3
            export PGTARGETSESSIONATTRS=read-write
            last=192.168.1.11
            for ((id = 1; ; id++)); do
                hosts=$(grep -o '192.168.1.[0-9]*' demo/cluster.yml | paste -sd,)
                if server=$(timeout 30 /usr/lib/postgresql/15/bin/psql -qAth "$last,$hosts" -c "insert into load values ($id) returning host(inet_server_addr())"); then
                    last=$server
                    echo $id >>written
                else
                    echo "$(date +%T) write $id failed" >&2
                fi
                sleep 0.3
            done
            END
            setsid bash writer >/dev/null 2>>failed </dev/null &
            """;

    /** Kills the command and its ssh processes shortly after it has printed a step. */
    private static final String KILL =
            """
            exec 3< <(exec setsid %s 2>&1)
            pid=$!
            while read -r line <&3; do
                echo "$line"
                if [[ $line = '['*'%s'* ]]; then sleep %s; kill -KILL -- -$pid; exit; fi
            done
            exit 1
            """;

    private final SshHosts hosts;

    Chores(SshHosts hosts) throws Exception {
        this(hosts, "PGSSLMODE=verify-full PGSSLROOTCERT=client-ca.crt");
    }

    /**
     * @param tls the client's variables for TLS
     */
    Chores(SshHosts hosts, String tls) throws Exception {
        this.hosts = hosts;
        hosts.sql(
                hosts.primary(),
                "create role app login password 'app'; create table load (id int); alter table load owner to app");
        hosts.on(SshHosts.ADMIN, "touch written; export " + tls + "\n" + WRITER);
        assertThat(failures()).isEmpty();
    }

    /** No write may fail unless the plan says so, and nothing may be left for a second run. */
    String apply(String options) throws Exception {
        String output = hosts.admin(SshHosts.APPLY + options);
        String failures = failures();
        if (!output.contains("switch over from")) {
            assertThat(failures).isEmpty();
        }
        String second = hosts.admin(SshHosts.APPLY);
        if (second.contains("Warning: the Raft voter")) {
            // A busy voter can look unhealthy for a moment. The run may then only wait and check.
            assertThat(second).contains("[1/2] wait for", "[2/2] check that");
            second = hosts.admin(SshHosts.APPLY);
        }
        assertThat(second).contains("Nothing to do");
        return output;
    }

    void killIn(String step, String options) throws Exception {
        String delay =
                step.matches("install.*|change.*|start the.*|stop.*|restart.*") ? "0.3" : "0";
        hosts.admin(KILL.formatted(SshHosts.APPLY + options, step, delay));
        assertThat(failures()).isEmpty();
    }

    /** Kills the primary and its daemon, waits for the failover, and has apply start them again. */
    void failOver() throws Exception {
        String primary = hosts.primary();
        hosts.on(primary, "systemctl kill -s KILL matriarch; systemctl stop matriarch");
        failures();
        assertThat(hosts.primary()).isNotEqualTo(primary);
        assertThat(hosts.admin(SshHosts.APPLY)).contains("Success");
        assertThat(failures()).isEmpty();
    }

    /**
     * Waits for more writes, checks that none is lost, and returns the errors since the last call.
     */
    String failures() throws Exception {
        int before = written().size();
        List<String> acknowledged =
                await("a write")
                        .atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofMillis(500))
                        .until(this::written, now -> now.size() > before + 1);
        assertThat(hosts.sql(hosts.primary(), "select id from load").lines())
                .containsAll(acknowledged);
        return hosts.on(SshHosts.ADMIN, "cat failed; : >failed");
    }

    private List<String> written() throws Exception {
        return hosts.on(SshHosts.ADMIN, "cat written").lines().toList();
    }
}
