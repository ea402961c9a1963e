package io.matriarch.benchmark;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Closes the ports of a cluster's DCS with nftables, only in the benchmark's network namespace. */
final class DcsFirewall {
    private static final String TABLE = "inet dcs_outage";
    private static final int TIMEOUT_SECONDS = 30;

    private DcsFirewall() {}

    /** {@code benchmarks/run} sets the property when it has created a network namespace. */
    static void checkAvailable() throws LabException, InterruptedException {
        if (!Boolean.getBoolean("matriarch.networkNamespace")) {
            throw new LabException(
                    "dcs_outage requires root, to create a network namespace; select the other"
                            + " faults with --measure");
        }
        nft("list tables");
    }

    /** Resets every connection to embedded Raft, or to etcd's client ports. */
    static void close(Lab lab) throws LabException, InterruptedException {
        checkAvailable();
        String ports =
                lab.members().stream()
                        .map(member -> Integer.toString(member.storePort()))
                        .distinct()
                        .collect(Collectors.joining(", "));
        nft(
                ("add table %1$s; add chain %1$s input { type filter hook input priority 0; };"
                                + " add rule %1$s input tcp dport { %2$s } reject with tcp reset")
                        .formatted(TABLE, ports));
    }

    static void open() throws LabException, InterruptedException {
        nft("delete table " + TABLE);
    }

    private static void nft(String commands) throws LabException, InterruptedException {
        try {
            Process nft = new ProcessBuilder("nft", commands).redirectErrorStream(true).start();
            if (!nft.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                nft.destroyForcibly();
                throw new LabException("nft did not finish within " + TIMEOUT_SECONDS + " s");
            }
            if (nft.exitValue() != 0) {
                byte[] output = nft.getInputStream().readAllBytes();
                throw new LabException("nft failed: " + new String(output, StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new LabException("could not run nft for dcs_outage: " + e.getMessage(), e);
        }
    }
}
