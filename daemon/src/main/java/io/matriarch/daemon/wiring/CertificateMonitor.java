package io.matriarch.daemon.wiring;

import io.matriarch.engine.port.Fault;
import io.matriarch.engine.tls.CertificateCheck;
import io.matriarch.postgres.os.BackgroundCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has replaced TLS files loaded as soon as they fit together, and finds certificates that expire or
 * cannot be used. A member without TLS files gets no thread for this.
 */
final class CertificateMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateMonitor.class);

    /**
     * @param versions the inode and change time of each file
     * @param certificates the last usable ones
     */
    private record State(
            List<Map<String, Object>> versions,
            Map<Path, X509Certificate> certificates,
            Optional<String> error) {}

    private final Consumer<TlsFileSet.Purpose> reload;
    private final FileTime started = FileTime.from(Instant.now());
    private final Map<TlsFileSet, State> states = new HashMap<>();

    private final BackgroundCheck<List<Fault>> faults =
            new BackgroundCheck<>(
                    "the TLS files",
                    List.of(),
                    Executors.newCachedThreadPool(Threads.named("certificates")));

    /** Create it before the member first loads its TLS files, so that no change is missed. */
    CertificateMonitor(Consumer<TlsFileSet.Purpose> reload) {
        this.reload = reload;
    }

    /** Starts a check in the background, and returns the result of the last one. */
    List<Fault> poll(List<TlsFileSet> sets) {
        if (sets.isEmpty()) {
            return List.of();
        }
        faults.start(() -> check(sets, Instant.now()));
        return faults.result();
    }

    /** Returns at most one fault of each kind. */
    List<Fault> check(List<TlsFileSet> sets, Instant now) {
        states.keySet().retainAll(sets);
        Map<Fault.Kind, Set<String>> evidence = new EnumMap<>(Fault.Kind.class);
        BiConsumer<Fault.Kind, String> report =
                (kind, text) -> evidence.computeIfAbsent(kind, it -> new TreeSet<>()).add(text);
        for (TlsFileSet set : sets) {
            State state = refresh(set, Optional.ofNullable(states.get(set)), now);
            states.put(set, state);
            state.error().ifPresent(error -> report.accept(Fault.Kind.UNUSABLE_CERTIFICATE, error));
            state.certificates()
                    .forEach(
                            (file, certificate) -> {
                                Instant end = certificate.getNotAfter().toInstant();
                                if (now.isAfter(end)) {
                                    report.accept(
                                            Fault.Kind.EXPIRED_CERTIFICATE,
                                            file + " expired at " + end);
                                } else if (CertificateCheck.expiresSoon(certificate, now)) {
                                    report.accept(
                                            Fault.Kind.EXPIRING_CERTIFICATE,
                                            file + " expires at " + end);
                                }
                            });
        }
        return evidence.entrySet().stream()
                .map(entry -> Fault.of(entry.getKey(), String.join("; ", entry.getValue())))
                .toList();
    }

    private State refresh(TlsFileSet set, Optional<State> previous, Instant now) {
        List<Map<String, Object>> versions =
                set.files().stream().map(CertificateMonitor::version).toList();
        if (previous.filter(state -> state.error().isEmpty() && state.versions().equals(versions))
                .isPresent()) {
            return previous.get();
        }
        try {
            Map<Path, X509Certificate> certificates = set.read();
            if (previous.isPresent() || versions.stream().anyMatch(this::changedSinceStart)) {
                set.certificate().ifPresent(file -> checkDates(file, certificates.get(file), now));
                LOG.info("found new TLS files for {}", set.purpose().title);
                reload.accept(set.purpose());
            }
            return new State(versions, certificates, Optional.empty());
        } catch (IllegalArgumentException e) {
            Optional<String> error = Optional.of(e.getMessage());
            if (!error.equals(previous.flatMap(State::error))) {
                LOG.warn(
                        "could not load the TLS files for {}: {}; retrying",
                        set.purpose().title,
                        e.getMessage());
            }
            return new State(versions, previous.map(State::certificates).orElse(Map.of()), error);
        }
    }

    /** Clients would refuse a certificate that has expired or is not valid yet. */
    private static void checkDates(Path file, X509Certificate certificate, Instant now) {
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isBefore(start) || now.isAfter(end)) {
            throw new IllegalArgumentException(
                    "the certificate in %s is valid only from %s to %s"
                            .formatted(file, start, end));
        }
    }

    private boolean changedSinceStart(Map<String, Object> version) {
        return version.get("ctime") instanceof FileTime time && time.compareTo(started) > 0;
    }

    /** Unlike the modification time, the change time cannot be preserved by a copy. */
    private static Map<String, Object> version(Path file) {
        try {
            return Files.readAttributes(file, "unix:ino,size,ctime");
        } catch (IOException e) {
            // That is a change too. Reading the file then reports the reason.
            return Map.of();
        }
    }
}
