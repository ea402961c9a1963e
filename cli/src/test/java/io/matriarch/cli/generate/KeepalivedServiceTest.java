package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a host may have the address. Most of these states last too briefly on a real server. */
class KeepalivedServiceTest {
    /** The shell stands in for the postmaster. Each argument is one state, and one check. */
    private static final String CHECKS =
            """
            source <(sed '$d' "$0")
            cd "$data"
            for step; do
                IFS=/ read -r kind status state <<<"$step"
                pid=$$ listen='*'
                case $kind in stale) pid=$PPID ;; single) pid=-$$ ;; private) listen= ;; esac
                printf '%s\\n' $pid "$data" 0 5432 /run "$listen" 0 "$status " >postmaster.pid
                printf '\\6\\n\\0\\\\abcd\\0\\0\\0\\0efgh%b\\0\\0\\0\\6\\0' "\\\\0$state" >global/pg_control
                [[ $kind != none ]] || rm postmaster.pid
                check 2>/dev/null
            done
            """;

    @TempDir private Path directory;

    private static List<String> files(String address, Path data) {
        return new KeepalivedService(VirtualIp.of(address), "eth0", data.toString()).files();
    }

    /**
     * The states of pg_control are 1 for shut down, 3 for shutting down, 4 for crash recovery, 5
     * for a standby, and 6 for a primary. A result of 0 allows the address.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            standby, then promoted        | /ready/5 /ready/6                         | 10
            crashed primary, as a standby | /starting/6 /starting/4 /ready/5          | 111
            the same, stopped early       | /starting/6 /stopping/6 /stopping/1       | 111
            start of a primary            | /starting/1 /starting/6 /ready/6          | 110
            shutdown                      | /ready/6 /stopping/6 /stopping/3 /stopping/1 none//1 | 00001
            shutdown with a slow archiver | /ready/6 //1 //1 //1 //1 //1 //1 //1      | 00000011
            crash of a backend            | /ready/6 /ready/4 /ready/6                | 000
            the same, with standby.signal | /ready/6 /ready/4 /ready/5 /ready/4       | 0011
            postmaster was killed         | /ready/6 stale/ready/6                    | 01
            single-user mode              | single/ready/6                            | 1
            server of pg_upgrade          | private/ready/6                           | 1
            """)
    void allowsTheAddressOnlyOnAPrimary(String name, String states, String expected)
            throws IOException, InterruptedException {
        Path data = directory.resolve("a $data * 'directory");
        Files.createDirectories(data.resolve("global"));
        List<String> files = files("10.0.0.9", data);
        Path script = Files.writeString(directory.resolve("run"), files.get(2));
        Files.writeString(directory.resolve("data_dir"), files.get(3));
        ProcessBuilder bash = new ProcessBuilder("bash", "-c", CHECKS, script.toString());
        bash.command().addAll(List.of(states.split(" ")));
        Process process = bash.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(output.replace("\n", "")).as(name).isEqualTo(expected);
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void eachAddressHasItsOwnMulticastGroup() {
        assertThat(files("10.0.200.9/16", directory).get(1))
                .contains("vrrp_mcast_group4 239.112.200.9", " 10.0.200.9/32");
        assertThat(files("fd00::a:b0c", directory).get(1))
                .contains("vrrp_mcast_group6 ff12::112:000a:0b0c", " fd00::a:b0c/128");
    }
}
