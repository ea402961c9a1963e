package io.matriarch.postgres.server;

import io.matriarch.engine.codec.FileErrors;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.postgres.os.DaemonFile;
import io.matriarch.postgres.os.FileTrees;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.SignedProcesses;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows a data directory again whose filling was never finished, because the daemon or the machine
 * ended meanwhile.
 *
 * <p>The mark has two halves that carry one random number: a file beside the directory, which is on
 * disk before anything in the directory is touched, and a token inside, which is put there as soon
 * as there is something (pg_basebackup and initdb want to begin with an empty directory). Only both
 * together say that the directory is ours to remove: whoever puts other data there, by hand or by a
 * restore, has none of our tokens in it, and a token that a base backup carried to another member
 * has no file beside it. In doubt nothing is removed.
 *
 * <p>The mark ends with its reason. A copy whose server has opened is whole. A new cluster that
 * somebody relies on (its identifier stands in the store, or this member leads) is never taken for
 * a rest, finished or not.
 *
 * <p>{@link #begin}, {@link #witness}, {@link #clear} and {@link #finished} run on the action lane;
 * the others on any thread.
 */
public final class UnfinishedCopy {
    private static final Logger log = LoggerFactory.getLogger(UnfinishedCopy.class);

    /** What an interrupted copy has started bears the number in its environment. */
    private static final String VARIABLE = "MATRIARCH_UNFINISHED";

    /** The directory of one version of the catalog in a tablespace. */
    private static final Pattern VERSION_DIRECTORY = Pattern.compile("PG_[0-9.]+_[0-9]+");

    private static final String KEPT = "kept=true";

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final DcsCache dcs;
    private final ExternalDirectories external;
    private volatile Optional<Mark> current = Optional.empty();
    private volatile Optional<CopyMeter> meter = Optional.empty();
    private boolean told;

    UnfinishedCopy(Supplier<Installation> installation, PostmasterTracker tracker, DcsCache dcs) {
        this.installation = installation;
        this.tracker = tracker;
        this.dcs = dcs;
        this.external = new ExternalDirectories(installation, dcs);
    }

    /** The WAL directory and the tablespace locations. */
    public ExternalDirectories external() {
        return external;
    }

    /** Whether the data directory is empty, or has only an unfinished copy of this member. */
    public boolean vacant() {
        return installation.get().directory().empty()
                || leftBehind() && tracker.postmaster().isEmpty();
    }

    /** Empty unless a copy is running. */
    public Optional<CopyProgress> progress() {
        return meter.flatMap(CopyMeter::progress);
    }

    public void measureWith(Optional<CopyMeter> next) {
        meter = next;
    }

    /** What is being made. */
    public enum Work {
        COPY("base backup"),
        BOOTSTRAP("bootstrap");

        private final String text;

        Work(String text) {
            this.text = text;
        }

        private static Work of(String name) {
            return name.equals(BOOTSTRAP.name()) ? BOOTSTRAP : COPY;
        }
    }

    /**
     * @param work what is being made
     * @param number names the token
     * @param kept older data are among what lies there, which an operator wants to be made use of
     * @param outside tablespace directories that were empty before the copy
     */
    private record Mark(Work work, String number, boolean kept, List<Path> outside) {
        static Optional<Mark> read(Path file) {
            try {
                if (Files.notExists(file)) {
                    return Optional.empty();
                }
                List<String> lines = Files.readAllLines(file);
                List<Path> outside = values(lines, "outside=").map(Path::of).toList();
                Work work = values(lines, "work=").findFirst().map(Work::of).orElse(Work.COPY);
                boolean kept = lines.contains(KEPT);
                return values(lines, "number=")
                        .findFirst()
                        .map(number -> new Mark(work, number, kept, outside));
            } catch (IOException e) {
                log.warn(
                        "could not read {}: {}; the data directory is left unchanged",
                        file,
                        FileErrors.reason(e));
                return Optional.empty();
            }
        }

        private static Stream<String> values(List<String> lines, String key) {
            return lines.stream()
                    .filter(line -> line.startsWith(key))
                    .map(line -> line.substring(key.length()));
        }

        String text(Path directory) {
            StringBuilder text = new StringBuilder("# A ").append(work.text);
            text.append(" in ").append(directory);
            text.append(" is running or did not finish.\n");
            text.append("# Remove this file if you have replaced the data directory.\n");
            text.append("work=").append(work).append('\n');
            text.append("number=").append(number).append('\n');
            text.append(kept ? KEPT + "\n" : "");
            outside.forEach(path -> text.append("outside=").append(path).append('\n'));
            return text.toString();
        }
    }

    private Path file() {
        Path directory = installation.get().dataPath().toAbsolutePath();
        return DaemonFile.UNFINISHED.beside(directory);
    }

    private Path token(Mark mark) {
        return installation.get().dataPath().resolve(DataDirectory.TOKEN + mark.number());
    }

    /** Whether the directory has both marks of a bootstrap. */
    public static boolean isBootstrap(Path directory) {
        return Mark.read(DaemonFile.UNFINISHED.beside(directory))
                .filter(mark -> mark.work() == Work.BOOTSTRAP)
                .filter(
                        mark ->
                                Files.exists(
                                        directory.resolve(DataDirectory.TOKEN + mark.number())))
                .isPresent();
    }

    private Optional<Mark> recognised() {
        return Mark.read(file()).filter(mark -> Files.exists(token(mark)));
    }

    /** Whether what lies in the data directory is an unfinished copy of this member. */
    public boolean leftBehind() {
        return recognised().filter(mark -> !reliedOn(mark)).isPresent();
    }

    private boolean reliedOn(Mark mark) {
        Optional<ClusterView> view = dcs.view();
        return mark.work() == Work.BOOTSTRAP
                && (view.filter(v -> v.isLeader(installation.get().memberName())).isPresent()
                        || view.flatMap(ClusterView::systemId)
                                .filter(id -> ownSystemId().filter(id::equals).isPresent())
                                .isPresent());
    }

    private Optional<String> ownSystemId() {
        return ControlFile.head(installation.get()).map(ControlFile.Head::systemId);
    }

    /**
     * The server answers queries: removes the mark if that shows that its reason is over.
     *
     * @param busy whether an action is under way, to which the mark may belong
     */
    public synchronized void outlived(BooleanSupplier busy) {
        if (busy.getAsBoolean() || Files.notExists(file())) {
            return;
        }
        Optional<Mark> mark = recognised();
        if (mark.filter(m -> m.work() == Work.COPY || reliedOn(m)).isEmpty()) {
            return;
        }
        try {
            finished();
            log.info(
                    "{} is in use, so it is no longer marked as an incomplete {}",
                    installation.get().dataPath(),
                    mark.get().work().text);
        } catch (IOException e) {
            log.warn("could not remove {}: {}; will retry", file(), FileErrors.reason(e));
        }
    }

    /** Says once what was found when nothing is under way. */
    public synchronized void tell() {
        boolean beside = Files.exists(file());
        if (told || !(beside || installation.get().directory().hasToken())) {
            return;
        }
        told = true;
        Optional<Mark> mark = recognised();
        if (mark.isPresent()) {
            log.warn(
                    "data directory {} contains an incomplete {}; {} at the next attempt",
                    installation.get().dataPath(),
                    mark.get().work().text,
                    mark.get().kept()
                            ? "keep_data determines whether it is removed"
                            : "it will be removed");
        } else if (!beside) {
            log.warn(
                    "{} contains the marker file of an incomplete base backup, but {} does not"
                            + " exist; the data directory is left unchanged; reinitialize this member"
                            + " if it does not start",
                    installation.get().dataPath(),
                    file());
        } else if (!installation.get().directory().empty()) {
            log.warn(
                    "{} indicates an incomplete base backup, but {} has no matching marker file and"
                            + " is left unchanged; reinitialize this member if it does not start,"
                            + " otherwise remove the .unfinished file",
                    file(),
                    installation.get().dataPath());
        }
    }

    /** Before anything is removed or written. Without a mark the copy is made all the same. */
    public synchronized void begin(Work work) {
        begin(work, false);
    }

    /**
     * Likewise for a copy that makes use of what lies there. Whoever still writes there for an
     * earlier one is ended.
     *
     * @return whether there is anything but the rest of a copy that began with nothing
     */
    public synchronized boolean beginOver() throws IOException {
        Optional<Mark> before = known();
        if (before.isPresent()) {
            endCopiers(before.get());
        }
        boolean kept =
                before.map(Mark::kept).orElseGet(() -> !installation.get().directory().empty());
        begin(Work.COPY, kept);
        return kept;
    }

    private void begin(Work work, boolean kept) {
        Optional<Mark> before = known();
        mark(
                new Mark(
                        work,
                        before.map(Mark::number).orElseGet(() -> UUID.randomUUID().toString()),
                        kept,
                        before.map(Mark::outside).orElse(List.of())));
        witness();
    }

    /** While a copy is made its mark holds, also if a script has removed the token. */
    private Optional<Mark> known() {
        return recognised().or(() -> current);
    }

    /** Among what an unfinished copy left there are older data, which it made use of. */
    public boolean keeps() {
        return known().filter(Mark::kept).isPresent();
    }

    /** The copy failed, and what lies there is left to the next one. */
    public synchronized void leave() {
        current = Optional.empty();
    }

    /** What the copy will fill outside of the data directory; only what is empty now is noted. */
    public void outside(List<Path> directories) {
        current.ifPresent(
                mark -> {
                    List<Path> vacant =
                            directories.stream()
                                    .filter(each -> new DataDirectory(each).vacant())
                                    .toList();
                    if (!vacant.isEmpty()) {
                        mark(new Mark(mark.work(), mark.number(), mark.kept(), vacant));
                    }
                });
    }

    private void mark(Mark mark) {
        try {
            installation.get().files().createDirectory(file().getParent());
            installation
                    .get()
                    .files()
                    .writePrivate(file(), mark.text(installation.get().dataPath()));
            sync(file().getParent());
            current = Optional.of(mark);
        } catch (IOException e) {
            current = Optional.empty();
            log.warn(
                    "could not write {}: {}; if the daemon exits before the data directory is"
                            + " complete, you must reinitialize this member",
                    file(),
                    ErrorText.of(e));
        }
    }

    /** Where the copy's tablespaces lie, as far as they were empty before. */
    public List<Path> outside() {
        return current.map(Mark::outside).orElse(List.of());
    }

    /** For the processes that make the copy. */
    public Map<String, String> environment() {
        return current.map(mark -> Map.of(VARIABLE, mark.number())).orElse(Map.of());
    }

    /** Called again and again while the copy is made: puts the token into what has begun. */
    public void witness() {
        external.claimUnowned();
        if (current.isEmpty()
                || Files.exists(token(current.get()))
                || installation.get().directory().empty()) {
            return;
        }
        try {
            installation.get().files().write(token(current.get()), "");
            sync(installation.get().dataPath());
        } catch (FileAlreadyExistsException e) {
            log.debug("the marker file is already being written by the base backup", e);
        } catch (IOException e) {
            log.debug("could not write the marker file yet: {}", ErrorText.of(e));
        }
    }

    /**
     * Removes whatever lies in the data directory, what an interrupted copy left in tablespaces,
     * and the processes that may still fill them. The token goes last.
     */
    public void clear() throws IOException {
        HalfRewound halfRewound = new HalfRewound(installation);
        halfRewound.end();
        Optional<Mark> mark = known();
        if (mark.isPresent()) {
            endCopiers(mark.get());
            for (Path directory : mark.get().outside()) {
                for (Path version : versions(directory)) {
                    log.info("removing {}, which was left by an incomplete base backup", version);
                    FileTrees.delete(version);
                }
            }
        }
        if (!installation.get().directory().empty()) {
            external.deleteLinked();
            installation.get().directory().remove();
        } else {
            makeRoom();
        }
        halfRewound.forget();
    }

    /** Fails with what to do if nobody can fill the directory, whatever the method. */
    public void makeRoom() throws IOException {
        installation.get().directory().checkLink();
        installation.get().directory().removeScratchFiles();
        // With a prefix the server has another user than this process.
        if (!installation.get().commands().hasPrefix()) {
            installation.get().directory().replaceIfForeign(ProcFs.ownUser());
        }
        installation.get().directory().removeLostAndFound();
    }

    private static List<Path> versions(Path tablespace) throws IOException {
        if (!Files.isDirectory(tablespace)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(tablespace)) {
            return entries.filter(
                            entry ->
                                    VERSION_DIRECTORY
                                            .matcher(entry.getFileName().toString())
                                            .matches())
                    .toList();
        }
    }

    /** pg_basebackup outlives a killed daemon and would go on writing. */
    private static void endCopiers(Mark mark) throws IOException {
        new SignedProcesses(VARIABLE + "=" + mark.number()).end();
    }

    /** The directory is whole, or nothing of it is left. The token goes first. */
    public synchronized void finished() throws IOException {
        new HalfRewound(installation).forget();
        if (Files.isDirectory(installation.get().dataPath())) {
            installation.get().directory().removeTokens();
            sync(installation.get().dataPath());
        }
        if (Files.deleteIfExists(file())) {
            sync(file().getParent());
        }
        current = Optional.empty();
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
