package io.matriarch.cli.command;

import io.matriarch.cli.generate.Section;
import io.matriarch.cli.generate.VirtualIp;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of {@code generate cluster} that writes {@code virtual_ip}. */
final class VirtualIpOptions {
    @Option(
            names = "--virtual-ip",
            paramLabel = "ADDRESS",
            description =
                    "A free IP address in the members' network, which \"apply\" makes follow the primary. Needs keepalived on the members.")
    private Optional<String> address = Optional.empty();

    Optional<Section> section() {
        return address.map(VirtualIp::of);
    }
}
