package io.matriarch.endtoend;

import static io.matriarch.endtoend.Release.succeeded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.endtoend.BareMachines.Said;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs, upgrades and removes the RPM with {@code rpm --root}, while its daemon runs. The root
 * is a Debian system without Java, so {@code rpm} cannot check the dependencies.
 */
@Tag("real")
@Tag("long")
class RpmTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String CONFIG = "/etc/matriarch/matriarch.yml";
    private static final String LIST = "matriarchctl -c " + CONFIG + " list";
    private static final String DEBIAN_CAS = "/etc/ssl/certs/ca-certificates.crt";
    private static final String RHEL_CAS = "/etc/pki/tls/certs/ca-bundle.crt";

    /** Without PostgreSQL and a bootstrap section, the member waits for a leader. */
    private static final String MEMBER =
            """
            scope: demo
            name: node1
            restapi:
              listen: 127.0.0.1:8008
              connect_address: 127.0.0.1:8008
              certfile: /etc/matriarch/rest.crt
              keyfile: /etc/matriarch/rest.key
            raft: {self_addr: '127.0.0.1:2222', data_dir: /var/lib/pgsql/raft}
            postgresql:
              listen: 127.0.0.1:5432
              data_dir: /var/lib/pgsql/data
              pgpass: /var/lib/pgsql/pgpass
              authentication:
                superuser: {username: postgres, password: secret}
                replication: {username: replicator, password: secret}
            """;

    private static final String START =
            """
            cd /etc/matriarch
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=node1 \\
                -addext subjectAltName=IP:127.0.0.1 -keyout rest.key -out rest.crt 2>/dev/null
            chown postgres rest.key
            install -d -o postgres /var/lib/pgsql
            setpriv --reuid postgres --regid postgres --init-groups \\
                matriarch run matriarch.yml >/var/log/matriarch.log 2>&1 &
            echo $!
            """;

    /** The same spec file with a higher version, and a jar that has a new name. */
    private static final String NEXT_RELEASE =
            """
            cd "$1"/usr/lib/matriarch/lib
            mv picocli-*.jar picocli-next.jar
            cd - >/dev/null
            rpmbuild -bb --quiet --define "_topdir $2" --define "_rpmdir $2" --define '_rpmfilename next.rpm' \\
                --define '_binary_payload w0.gzdio' --define "tree $1" --define 'product_version 999' \\
                --define 'glibc 2.17' ../distribution/src/main/packages/rpm/matriarch.spec
            """;

    @TempDir private Path scratch;
    private Path root;
    private ScratchRoot system;

    @AfterEach
    void deleteSystem() throws Exception {
        if (system != null) {
            system.delete();
        }
    }

    @Test
    void installsUpgradesAndRemoves() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        Release release = Release.ofThisCheckout(scratch);
        root = scratch.resolve("root");
        system = ScratchRoot.create(root);

        install(release.file(".rpm"));
        String daemon = startDaemon();
        trustsTheCasOfTheSystem();
        installsPatronisNames(new Release(release.directory().resolve("optional")).file(".rpm"));
        upgrade(release, daemon);
        remove(daemon);
    }

    private void install(Path rpm) throws Exception {
        assertThat(succeeded(rpm("--install", "--nodeps", rpm.toString())))
                .doesNotContain("could not", "failed", "still running");

        assertThat(inside("stat -c %a:%U:%G " + CONFIG)).isEqualTo("640:root:postgres");
        assertThat(inside("cat " + CONFIG)).contains("scope:");
        assertThat(inside("matriarch --version")).startsWith("matriarch ").hasLineCount(1);
        assertCdsArchivesAreUsed();
        succeeded(rpm("--verify", "--nodeps", "matriarch"));
    }

    private void assertCdsArchivesAreUsed() throws Exception {
        assertThat(
                        inside(
                                "MATRIARCH_JAVA_OPTS=-Xlog:class+load matriarch --generate-sample-config"))
                .contains("daemon.Main source: shared", "EtcdProvider source: shared");
    }

    /** Returns the process ID. */
    private String startDaemon() throws Exception {
        Files.writeString(root.resolve(CONFIG.substring(1)), MEMBER);
        String daemon = inside(START);
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(
                        () ->
                                assertThat(inside("cat /var/log/matriarch.log"))
                                        .contains("waiting for leader to bootstrap"));
        assertThat(inside("cat /var/log/matriarch.log"))
                .as("warnings of the Java runtime")
                .doesNotContainPattern("(?m)^(WARNING|\\[.*\\]\\[warning\\]|OpenJDK)");
        return daemon;
    }

    private void trustsTheCasOfTheSystem() throws Exception {
        inside("echo \"{scope: demo, ctl: {members: ['https://127.0.0.1:8008']}}\" >/ctl.yml");
        String list = "matriarchctl -c /ctl.yml list";
        Said untrusted = system.inside(list);
        assertThat(untrusted.code()).as(untrusted.text()).isNotZero();

        awaitListing("SSL_CERT_FILE=/etc/matriarch/rest.crt " + list);

        inside("cp /etc/matriarch/rest.crt /usr/local/share/ca-certificates/");
        inside("update-ca-certificates");
        awaitListing(list);

        assertThat(system.inside("SSL_CERT_FILE=/missing " + list).text())
                .contains("could not read SSL_CERT_FILE")
                .doesNotContain("node1");

        // RHEL's file has a comment before each certificate.
        inside("mkdir -p $(dirname " + RHEL_CAS + ")");
        inside("sed 's/^-*BEGIN/\\n# Főtanúsítvány\\n&/' " + DEBIAN_CAS + " >" + RHEL_CAS);
        inside("rm -r /etc/ssl/certs");
        awaitListing(list);

        String ownStore =
                "MATRIARCH_JAVA_OPTS=-Djavax.net.ssl.trustStore="
                        + "/usr/lib/matriarch/runtime/lib/security/cacerts ";
        assertThat(system.inside(ownStore + list).text()).isEqualTo(untrusted.text());
    }

    /**
     * matriarchctl gives a member 2 s, which a first TLS handshake can exceed on a busy machine.
     */
    private void awaitListing(String command) {
        await().atMost(TIMEOUT)
                .until(() -> system.inside(command).text(), it -> it.contains("node1"));
    }

    /** The daemon does not run in Patroni's unit, so it does not prevent the removal. */
    private void installsPatronisNames(Path rpm) throws Exception {
        succeeded(rpm("--install", "--nodeps", rpm.toString()));
        awaitListing(LIST.replace("matriarchctl", "patronictl"));
        assertThat(inside("cat /usr/lib/systemd/system/patroni.service"))
                .contains("ExecStart=/usr/bin/patroni /etc/patroni/patroni.yml");

        succeeded(rpm("--erase", "matriarch-patroni"));
        assertThat(inside("find /usr /etc -name '*patroni*' ! -path '/usr/lib/matriarch/*'"))
                .isEmpty();
    }

    private void upgrade(Release release, String daemon) throws Exception {
        Path next = scratch.resolve("next");
        Release.shell(NEXT_RELEASE, release.unpackDeb(scratch.resolve("tree")), next);

        assertThat(succeeded(rpm("--upgrade", "--nodeps", next.resolve("next.rpm").toString())))
                .contains("the daemon is still running the previous release")
                .doesNotContain("could not", "scriptlet failed");

        assertThat(succeeded(rpm("--query", "--all")))
                .containsOnlyOnce("matriarch-")
                .contains("-999-");
        assertThat(inside("cd /usr/lib/matriarch/lib; echo picocli*"))
                .isEqualTo("picocli-next.jar");
        assertThat(inside("cat " + CONFIG)).isEqualTo(MEMBER.strip());
        assertCdsArchivesAreUsed();
        inside("kill -0 " + daemon);
        assertThat(inside(LIST)).contains("node1");
    }

    private void remove(String daemon) throws Exception {
        Said refused = rpm("--erase", "matriarch");
        assertThat(refused.code()).isNotZero();
        assertThat(refused.text())
                .contains("cannot remove the package while the daemon is running");
        assertThat(inside(LIST)).contains("node1");

        inside("kill " + daemon);
        await().atMost(TIMEOUT).until(() -> system.inside("kill -0 " + daemon).code() != 0);
        succeeded(rpm("--erase", "matriarch"));

        assertThat(inside("find /usr -name '*matriarch*'")).isEmpty();
        assertThat(inside("cat " + CONFIG)).isEqualTo(MEMBER.strip());
        assertThat(root.resolve("var/lib/pgsql/raft")).isNotEmptyDirectory();
    }

    private Said rpm(String... arguments) throws Exception {
        List<String> words = new ArrayList<>(List.of("rpm", "--root", root.toString()));
        words.addAll(List.of("--dbpath", "/var/lib/rpm"));
        words.addAll(List.of(arguments));
        return system.outside(words);
    }

    private String inside(String script) throws Exception {
        return succeeded(system.inside(script)).strip();
    }
}
