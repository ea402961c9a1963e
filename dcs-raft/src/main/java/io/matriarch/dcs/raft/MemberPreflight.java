package io.matriarch.dcs.raft;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks that a Raft member can write to its directory and listen on its port. */
final class MemberPreflight {
    private MemberPreflight() {}

    static void check(RaftSettings settings, Path folder) {
        try {
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(folder);
                SnapshotFiles.force(folder.toAbsolutePath().getParent());
            }
        } catch (IOException e) {
            throw new DcsException.Misconfigured(
                    "could not write to raft.data_dir \""
                            + settings.dataDir()
                            + "\": "
                            + ErrorText.of(e)
                            + "; create the directory and make it writable for the user that runs"
                            + " Matriarch",
                    e);
        }
        InetSocketAddress address =
                new InetSocketAddress(settings.bind().host(), settings.bind().port());
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
        } catch (IOException | IllegalArgumentException e) {
            throw new DcsException.Misconfigured(
                    "embedded Raft could not listen on "
                            + settings.bind()
                            + ": "
                            + ErrorText.of(e)
                            + "; correct raft.bind_addr or raft.self_addr, or stop the process that"
                            + " uses the port",
                    e);
        }
    }
}
