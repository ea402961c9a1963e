package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;

/**
 * The name and the addresses of a node. To change any of them, the node leaves the cluster and
 * joins again. An address that the node does not have is empty text.
 */
record Identity(String name, String rest, String postgres, String raft) {
    static Identity of(ConfigFile config) {
        return new Identity(
                config.get("name"),
                config.get("restapi.connect_address"),
                config.get("postgresql.connect_address"),
                config.get("raft.self_addr"));
    }

    /** The host of a URL or of {@code HOST:PORT}. */
    static String host(String address) {
        return HostPort.ofUrl(address.contains("://") ? address : "tcp://" + address, 1).host();
    }

    boolean isWitness() {
        return rest.isEmpty();
    }

    boolean is(Member member) {
        return member.name().equals(name) && member.apiUrl().orElse("").contains("//" + rest + "/");
    }

    boolean leads(ClusterView view) {
        return view.leaderMember().filter(this::is).isPresent();
    }
}
