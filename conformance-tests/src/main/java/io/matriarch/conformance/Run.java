package io.matriarch.conformance;

import io.matriarch.conformance.StoreControl.Ability;
import io.matriarch.conformance.report.ReportFiles;
import io.matriarch.conformance.report.RuleCount;
import io.matriarch.conformance.report.RunReport;
import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.conformance.report.Verdict;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.DcsTraits;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** What one test class has found so far, from its first test to its report. */
final class Run {
    private static final Map<Class<?>, Run> RUNS = new ConcurrentHashMap<>();

    private final Class<?> testClass;
    private final ProgressLog progress =
            new ProgressLog(ProgressLog.STANDARD_ERROR::println, RuleTests::withUnselected);
    private final Map<String, Map<String, Long>> evidence = new HashMap<>();
    private final Instant began = Instant.now();
    private final Map<String, TestVerdict> verdicts = new TreeMap<>();
    private final Map<String, TestVerdict> provisional = new TreeMap<>();
    private Optional<TimeBudget> budget = Optional.empty();

    /** Not this object's lock, because running histories report their violations. */
    private final Object playing = new Object();

    private volatile Optional<Histories> histories = Optional.empty();
    private Optional<RuntimeException> unplayable = Optional.empty();
    private Optional<Subject> subject = Optional.empty();
    private Optional<Bench> bench = Optional.empty();
    private final Set<Ability> abilities = EnumSet.noneOf(Ability.class);
    private Optional<DcsTraits> traits = Optional.empty();

    /** What is under test, as the test class names it. */
    record Subject(String name, Class<?> plugin, Optional<String> storeVersion) {}

    private Run(Class<?> testClass) {
        this.testClass = testClass;
    }

    static Run of(Class<?> testClass) {
        return RUNS.computeIfAbsent(testClass, Run::new);
    }

    synchronized boolean isAtFirstTest() {
        return bench.isEmpty();
    }

    ProgressLog progress() {
        return progress;
    }

    /** After each test; what is under test is asked for once. */
    synchronized void about(
            String test, Bench used, Optional<DcsTraits> declared, Supplier<Subject> asked) {
        bench = Optional.of(used);
        evidence.put(test, used.evidence().counts());
        // A control may offer more in one test than in another.
        abilities.addAll(used.control().abilities());
        traits = declared.or(() -> traits);
        if (subject.isEmpty()) {
            subject = Optional.of(asked.get());
        }
    }

    /**
     * The histories are played once, for the first test that judges them. If that fails, it has
     * failed for the others too: it may take minutes.
     */
    Histories histories(Supplier<Histories> played) {
        synchronized (playing) {
            if (unplayable.isPresent()) {
                throw unplayable.get();
            }
            if (histories.isEmpty()) {
                try {
                    histories = Optional.of(played.get());
                } catch (RuntimeException e) {
                    unplayable = Optional.of(e);
                    throw e;
                }
            }
            return histories.get();
        }
    }

    boolean hasHistories() {
        return histories.isPresent();
    }

    /** The first call starts it. */
    synchronized TimeBudget budget(Duration ttl) {
        budget = budget.or(() -> Optional.of(TimeBudget.start(ttl)));
        return budget.get();
    }

    /** Reports a failure before its test has run, in case the run is stopped. */
    synchronized void provisional(String test, String reason) {
        provisional.put(test, TestVerdict.of(test, Verdict.FAILED, reason));
        save(false);
    }

    /** A run that is stopped leaves the report that was saved last. */
    private synchronized void save(boolean complete) {
        subject.ifPresent(named -> ReportFiles.write(reportDirectory(), report(named, complete)));
    }

    synchronized TestVerdict ended(String test, Verdict verdict, String reason) {
        TestVerdict ended =
                new TestVerdict(
                        TestVerdict.ruleOf(test),
                        test,
                        verdict,
                        reason,
                        evidence.getOrDefault(test, Map.of()));
        verdicts.put(test, ended);
        save(false);
        return ended;
    }

    /** Writes the report, unless no test got as far as naming the plug-in, and forgets the run. */
    static void finish(Class<?> testClass) {
        Run run = RUNS.remove(testClass);
        if (run != null) {
            run.save(true);
        }
    }

    /** A file beside the report, whose own name is not known before the first test has ended. */
    Path attachment(String name) {
        return reportDirectory().resolve(testClass.getSimpleName() + "-" + name);
    }

    private static Path reportDirectory() {
        return Path.of(System.getProperty("conformance.reports", "target/conformance"));
    }

    /** The totals, and where the report is. */
    synchronized String summary() {
        return RuleCount.of(RuleTests.withUnselected(verdicts.values()))
                + subject.map(named -> "; see " + reportDirectory().resolve(named.name() + ".md"))
                        .orElse("");
    }

    private RunReport report(Subject named, boolean complete) {
        Bench used = bench.orElseThrow();
        Class<?> provider = named.plugin();
        Map<String, String> versions = new LinkedHashMap<>();
        versions.put("plug-in version", version(provider, "conformance.plugin.version"));
        versions.put("kit version", version(Run.class, "conformance.kit.version"));
        versions.put("SPI version", Integer.toString(DcsProvider.SPI_VERSION));
        versions.put("store version", named.storeVersion().orElse("not told"));
        Map<String, String> run = new LinkedHashMap<>();
        run.put("begun", began.truncatedTo(ChronoUnit.SECONDS).toString());
        Optional.ofNullable(System.getProperty("conformance.commit"))
                .ifPresent(commit -> run.put("commit", commit));
        Map<String, TestVerdict> known = new TreeMap<>(verdicts);
        if (!complete) {
            run.put("state", "incomplete: the run is in progress, or was stopped");
            provisional.forEach(known::putIfAbsent);
        }
        return new RunReport(
                named.name(),
                used.provider().name() + " (" + provider.getName() + ")",
                versions,
                run,
                abilities.stream().map(Enum::name).sorted().toList(),
                traits.or(() -> histories.flatMap(Histories::traits)),
                histories.map(Histories::seed),
                histories.map(Histories::toString).orElse("none played"),
                RuleTests.withMissing(known.values(), complete ? "not selected" : "not reached"));
    }

    /** Packages of plain folders carry no version; the build that runs the tests knows it. */
    private static String version(Class<?> of, String property) {
        return Optional.ofNullable(of.getPackage().getImplementationVersion())
                .orElseGet(() -> System.getProperty(property, "not packaged"));
    }
}
