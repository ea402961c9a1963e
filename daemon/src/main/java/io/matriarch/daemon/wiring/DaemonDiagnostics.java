package io.matriarch.daemon.wiring;

import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.DiagnosticsPort;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connects the problem checks to the local PostgreSQL, the poolers and the DCS. */
final class DaemonDiagnostics implements DiagnosticsPort {
    private final LocalPostgres postgres;
    private final PeerPort peers;
    private final LocalFile local;
    private final Supplier<List<Fault>> poolers;
    private final CertificateMonitor certificates;
    private final DcsProbe probe;
    private final CpuMonitor cpu = new CpuMonitor(Path.of("/"));
    private final boolean raftVoter;
    private final List<Path> raftDirectory;

    DaemonDiagnostics(
            LocalPostgres postgres,
            PeerPort peers,
            Dcs dcs,
            LocalFile local,
            Supplier<List<Fault>> poolers,
            CertificateMonitor certificates,
            Ticker ticker) {
        Section section = local.config().dcs();
        boolean embedded = section.name().equals("raft");
        this.postgres = postgres;
        this.peers = peers;
        this.local = local;
        this.poolers = poolers;
        this.certificates = certificates;
        this.probe = new DcsProbe(dcs, embedded, ticker);
        this.raftVoter = isRaftVoter(section);
        this.raftDirectory =
                raftVoter
                        ? List.of(Path.of(section.text("data_dir").orElse("")).toAbsolutePath())
                        : List.of();
    }

    /** Whether a member with this DCS section runs a voter of embedded Raft. */
    static boolean isRaftVoter(Section dcs) {
        return dcs.name().equals("raft") && dcs.text("self_addr").isPresent();
    }

    @Override
    public void diagnoseServer(Consumer<ServerDiagnostics> to) {
        List<Fault> faults = new ArrayList<>(poolers.get());
        faults.addAll(certificates.poll(local.tlsFiles()));
        local.reloadError()
                .map(place -> "error in the configuration: " + place)
                .ifPresent(error -> faults.add(Fault.of(Fault.Kind.MEMBER_FILE, error)));
        postgres.diagnose(raftDirectory, server -> to.accept(server.plus(faults)));
    }

    @Override
    public PeerPort peers() {
        return peers;
    }

    @Override
    public boolean isRaftVoter() {
        return raftVoter;
    }

    @Override
    public void diagnoseDcs(Consumer<DcsDiagnosis> to) {
        probe.diagnose(found -> to.accept(found.withCpuShortage(cpu.shortage())));
    }
}
