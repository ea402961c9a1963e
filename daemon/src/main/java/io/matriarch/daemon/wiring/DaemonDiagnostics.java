package io.matriarch.daemon.wiring;

import io.matriarch.daemon.logging.Logs;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.port.BackupState;
import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.DiagnosticsPort;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.VirtualIpState;
import io.matriarch.engine.shell.HaMember;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.restore.BackupMonitor;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.net.HostResolver;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the problem checks to the local PostgreSQL, the poolers and the DCS. */
final class DaemonDiagnostics implements DiagnosticsPort {
    private static final Logger LOG = LoggerFactory.getLogger(DaemonDiagnostics.class);

    private final LocalPostgres postgres;
    private final PeerPort peers;
    private final LocalFile local;
    private final HaMember member;
    private final Supplier<List<Fault>> daemonFaults;
    private final CertificateMonitor certificates;
    private final BackupMonitor backups;
    private final VirtualIpMonitor virtualIp;
    private final DcsProbe probe;
    private final CpuMonitor cpu = new CpuMonitor(Path.of("/"));
    private final boolean raftVoter;
    private final List<Path> raftDirectory;

    DaemonDiagnostics(
            LocalPostgres postgres,
            PeerPort peers,
            Dcs dcs,
            LocalFile local,
            HaMember member,
            Supplier<List<Fault>> daemonFaults,
            CertificateMonitor certificates,
            BackupMonitor backups,
            Ticker ticker) {
        Section section = local.config().dcs();
        boolean embedded = section.name().equals("raft");
        this.postgres = postgres;
        this.peers = peers;
        this.local = local;
        this.member = member;
        this.daemonFaults = daemonFaults;
        this.certificates = certificates;
        this.backups = backups;
        this.virtualIp = new VirtualIpMonitor(ticker);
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
        backups.poll();
        List<Fault> faults = new ArrayList<>(daemonFaults.get());
        faults.addAll(certificates.poll(tlsFiles()));
        virtualIp()
                .flatMap(ip -> member.report().local().flatMap(ip::fault))
                .ifPresent(faults::add);
        DnsFault.of(HostResolver.system().failures()).ifPresent(faults::add);
        local.reloadError()
                .map(place -> "error in the configuration: " + place)
                .ifPresent(error -> faults.add(Fault.of(Fault.Kind.MEMBER_FILE, error)));
        member.configError()
                .ifPresent(error -> faults.add(Fault.of(Fault.Kind.DYNAMIC_CONFIG, error)));
        Logs.stall().ifPresent(stall -> faults.add(Fault.of(Fault.Kind.STALLED_LOG, stall)));
        postgres.diagnose(raftDirectory, server -> to.accept(server.plus(faults)));
    }

    private List<TlsFileSet> tlsFiles() {
        EffectiveConfig config = member.config();
        try {
            return TlsFileSet.of(config.local(), config.postgresql());
        } catch (InvalidPathException | DcsException.Misconfigured e) {
            // The component that uses the setting reports it. The HA loop must go on.
            LOG.debug("could not list the TLS files", e);
            return List.of();
        }
    }

    @Override
    public Optional<BackupState> backups() {
        return backups.state();
    }

    @Override
    public Optional<VirtualIpState> virtualIp() {
        return virtualIp.state(local.config());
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
