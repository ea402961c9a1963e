package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.ProblemCode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The problem and the remedy for each kind of {@link HostDefect} of this member. */
final class HostDefectChecks {
    private HostDefectChecks() {}

    /** {@link VirtualIpChecks} reports a defect of the virtual IP address. */
    static List<Finding> check(Situation s) {
        Map<String, List<HostDefect>> byCode =
                s.local().defects().stream()
                        .filter(it -> !it.concernsVirtualIp())
                        .collect(Collectors.groupingBy(HostDefect::code));
        return byCode.values().stream().map(defects -> describe(s, defects)).toList();
    }

    private static Finding describe(Situation s, List<HostDefect> defects) {
        String name = s.me().name();
        ProblemCode code = ProblemCode.parse(defects.get(0).code()).orElseThrow();
        boolean logins = defects.stream().anyMatch(HostDefect::stopsLogins);
        String effect =
                (logins ? "some logins fail" : "some queries fail")
                        + (s.primary() ? "" : " there, also after a failover");
        Finding finding =
                switch (code) {
                    case LOCALE_MISSING ->
                            Finding.of(
                                            code,
                                            "the host of %s lacks a locale, so %s"
                                                    .formatted(name, effect))
                                    .withRemedy(
                                            "install that locale on %s, and restart PostgreSQL there"
                                                    .formatted(name),
                                            Commands.ctl(s, "restart", name));
                    case FILE_MISSING ->
                            Finding.of(
                                            code,
                                            "the host of %s lacks a library or a dictionary, so %s"
                                                    .formatted(name, effect))
                                    .withRemedy(
                                            "install that file or its package on %s, which needs no restart; if it is unused, drop the object or the setting that names it"
                                                    .formatted(name));
                    case COLLATION_VERSION_DIFFERS ->
                            Finding.of(
                                            code,
                                            "%s has another version of a collation, so its indexes on text can give wrong results"
                                                    .formatted(name))
                                    .withRemedy(
                                            "give all hosts the same versions of glibc and ICU; if those are new, run REINDEX DATABASE on the primary, and then ALTER DATABASE ... REFRESH COLLATION VERSION or ALTER COLLATION ... REFRESH VERSION");
                    default ->
                            throw new IllegalArgumentException(code + " is not a defect of a host");
                };
        return finding.about(name)
                .criticalIf(logins && s.primary())
                .withEvidence(HostDefect.text(defects));
    }
}
