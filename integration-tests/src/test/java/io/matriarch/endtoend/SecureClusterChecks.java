package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;

/**
 * Checks the generated cluster of the installation page, from node1.
 *
 * @param network the members' addresses without their last digit
 */
record SecureClusterChecks(BareMachines machines, String network) {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String CERTIFICATE =
            " sslcert=demo/matriarchctl.pem sslkey=demo/matriarchctl.pem";
    static final String PASSWORD =
            "export PGPASSWORD=$(sed -n 's/^superuser_password: //p' demo/secrets/passwords.yml); ";

    /** The commands that renew and install the certificates. */
    interface Renewal {
        void run() throws Exception;
    }

    void refusesClientsWithoutCredentials() throws Exception {
        for (String host : hosts()) {
            assertThat(
                            type("printf 'POST /reload HTTP/1.0\\r\\n\\r\\n' | openssl s_client -quiet -connect "
                                            + host
                                            + ":8008")
                                    .text())
                    .contains("HTTP/1.0 401");
            for (String role : List.of("user=postgres", "user=replicator replication=true")) {
                String psql =
                        "psql -w -c 'show port' 'host=" + host + " " + role + CERTIFICATE + "'";
                assertThat(type(psql).text()).contains("no password supplied");
                assertThat(type(PASSWORD + "PGSSLMODE=disable " + psql).text())
                        .contains("no pg_hba.conf entry");
            }
            // In TLS 1.2, a refused client certificate fails the handshake itself.
            String raft = "openssl s_client -tls1_2 -connect " + host + ":2222";
            assertThat(type(raft).code()).as("Raft without a certificate").isNotZero();
            Release.succeeded(type(raft + " -cert demo/matriarchctl.pem"));
        }
        String plain =
                "echo 'raft: {partner_addrs: [\"%s:2222\"]}' >plain.yml; matriarchctl -c plain.yml edit-config demo --force -s loop_wait=7";
        assertThat(type(plain.formatted(hosts().get(0))).code())
                .as("Raft without TLS")
                .isEqualTo(1);
        assertThat(Release.succeeded(type("matriarchctl -c demo/matriarchctl.yml show-config")))
                .doesNotContain("loop_wait: 7");
    }

    /**
     * Each write opens a new connection and verifies the server. The first failure ends the load.
     */
    void renewsUnderLoad(Renewal renewal) throws Exception {
        String psql =
                "psql -Atq 'host=%s user=postgres target_session_attrs=read-write sslmode=verify-full sslrootcert=demo/ca.crt%s' -c "
                        .formatted(String.join(",", hosts()), CERTIFICATE);
        Release.succeeded(type(PASSWORD + psql + "'create table load ()'"));
        FutureTask<BareMachines.Said> load =
                new FutureTask<>(
                        () ->
                                type(
                                        PASSWORD
                                                + "until [ -e stop ]; do "
                                                + psql
                                                + "'insert into load default values'; echo written; done"));
        List<String> before = processes();
        new Thread(load, "load").start();
        try {
            renewal.run();
            for (String host : hosts()) {
                awaitCertificate(host);
            }
        } finally {
            Release.succeeded(type("touch stop"));
        }
        long written = Release.succeeded(load.get()).lines().count();
        assertThat(written).isPositive();
        assertThat(type(PASSWORD + psql + "'select count(*) from load'").text())
                .isEqualTo(written + "\n");
        assertThat(processes()).isEqualTo(before);
    }

    private void awaitCertificate(String host) throws Exception {
        String file = "demo/" + host.replace(network, "node") + "/member.pem";
        String renewed = Release.succeeded(type("openssl x509 -in " + file));
        for (String port : List.of("8008", "5432 -starttls postgres", "2222")) {
            String command =
                    "openssl s_client -cert demo/matriarchctl.pem -connect " + host + ":" + port;
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(type(command).text()).contains(renewed));
        }
    }

    /** Each postmaster's process ID and that of its parent, which changes if the daemon exits. */
    private List<String> processes() throws Exception {
        List<String> found = new ArrayList<>();
        for (String host : hosts()) {
            found.add(
                    Release.succeeded(
                            machines.type(
                                    host.replace(network, "node"),
                                    "grep Pid: /proc/$(head -n 1 /var/lib/postgresql/demo/postmaster.pid)/status")));
        }
        return found;
    }

    private List<String> hosts() {
        return List.of(network + 1, network + 2, network + 3);
    }

    private BareMachines.Said type(String command) throws Exception {
        return machines.type("node1", command);
    }
}
