package io.matriarch.servercommands;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The command line of an etcd member.
 *
 * @param peerUrls the peer URL of each member by its name, including this member
 */
public record EtcdCommand(String name, Path data, String clientUrl, Map<String, String> peerUrls) {
    /** The options can override the others, because etcd uses the last value of an option. */
    public List<String> line(String program, String... options) {
        StringJoiner cluster = new StringJoiner(",");
        peerUrls.forEach((member, url) -> cluster.add(member + "=" + url));
        List<String> line =
                new ArrayList<>(
                        List.of(
                                program,
                                "--name=" + name,
                                "--data-dir=" + data,
                                "--listen-client-urls=" + clientUrl,
                                "--advertise-client-urls=" + clientUrl,
                                "--listen-peer-urls=" + peerUrls.get(name),
                                "--initial-advertise-peer-urls=" + peerUrls.get(name),
                                "--initial-cluster=" + cluster));
        line.addAll(List.of(options));
        return line;
    }
}
