package io.matriarch.daemon.check;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Type;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The files that settings name: whether they can be read, and how long certificates last. */
final class Certificates {
    private static final Set<String> CERTIFICATES = Set.of("certfile", "cert", "cafile", "cacert");
    private static final Duration SOON = Duration.ofDays(30);

    private final ConfigCheck check;
    private final List<Problem> problems = new ArrayList<>();

    Certificates(ConfigCheck check) {
        this.check = check;
    }

    List<Problem> problems() {
        for (String section : Declarations.sections()) {
            if (section.startsWith("bootstrap") || check.value(section).isEmpty()) {
                continue;
            }
            Declarations.section(section).values().stream()
                    .filter(setting -> setting.type().kind() == Type.Kind.FILE)
                    .forEach(setting -> file(section + "." + setting.key(), setting.key()));
        }
        return problems;
    }

    private void file(String path, String key) {
        Optional<Path> file = check.text(path).map(Path::of);
        if (file.isEmpty()) {
            return;
        }
        if (!Files.isReadable(file.get())) {
            boolean there = Files.exists(file.get());
            wrong(
                    path,
                    there ? "the file is not readable by this user" : "the file does not exist");
        } else if (CERTIFICATES.contains(key)) {
            try {
                List<X509Certificate> all = Pem.certificates(file.get());
                // Of authorities any one may do; of a chain the first is ours.
                end(
                        path,
                        key.startsWith("ca")
                                ? Collections.max(
                                        all, Comparator.comparing(X509Certificate::getNotAfter))
                                : all.get(0));
            } catch (IOException | GeneralSecurityException e) {
                wrong(path, "could not load the certificate: " + e.getMessage());
            }
        }
    }

    private void end(String path, X509Certificate certificate) {
        Instant end = certificate.getNotAfter().toInstant();
        String whose = "the certificate of " + certificate.getSubjectX500Principal();
        if (end.isBefore(Instant.now())) {
            wrong(path, whose + " expired at " + end);
        } else if (end.isBefore(Instant.now().plus(SOON))) {
            problems.add(check.problem(Grade.WARNING, path, whose + " expires at " + end));
        }
    }

    private void wrong(String path, String why) {
        problems.add(check.problem(Grade.ERROR, path, "didn't pass validation: " + why));
    }
}
