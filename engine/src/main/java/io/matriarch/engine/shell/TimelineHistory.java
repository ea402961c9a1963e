package io.matriarch.engine.shell;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history key: whoever leads writes it when it does not end with the timeline of its server, be
 * it because that is new, because the store has lost it, or because a member that is lost has used
 * the same number. Lives on the decision lane.
 */
final class TimelineHistory {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineHistory.class);

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** An unreadable file waits for somebody to mend it. */
    private static final Duration UNREADABLE = Duration.ofMinutes(1);

    /** What the store took last, for which timeline, and when it said so. */
    private record Written(int timeline, List<HistoryLine> lines, long at) {}

    private final Scheduler scheduler;
    private final StorePort store;
    private final Supplier<Duration> timeout;
    private final ObservationPort postgres;
    private final Configuration configuration;

    /** The last history that was seen: the files know neither who led nor, of old lines, when. */
    private List<HistoryLine> known = List.of();

    /** The system identifier of the cluster that it was seen in. */
    private Optional<String> knownOf = Optional.empty();

    /** What was sent last. It may stand in the store though no answer came. */
    private List<HistoryLine> sent = List.of();

    /** The last line of the store's history, when that was found to be this server's. */
    private Optional<HistoryLine> compared = Optional.empty();

    private Optional<Written> written = Optional.empty();
    private boolean busy;

    TimelineHistory(
            Scheduler scheduler,
            StorePort store,
            Supplier<Duration> timeout,
            ObservationPort postgres,
            Configuration configuration) {
        this.scheduler = scheduler;
        this.store = store;
        this.timeout = timeout;
        this.postgres = postgres;
        this.configuration = configuration;
    }

    void viewed(ClusterView view) {
        view.history()
                .filter(lines -> !lines.isEmpty())
                .ifPresent(
                        lines -> {
                            known = lines;
                            knownOf = view.systemId();
                        });
        boolean lost =
                view.history().isEmpty() && knownOf.isPresent() && knownOf.equals(view.systemId());
        if (lost && !busy && StandbyCluster.source(configuration.settings()).isPresent()) {
            putBack();
        }
    }

    /**
     * A standby cluster has no primary that would. Without the history a member that wrote on after
     * the cluster had left its timeline is taken for the one with the most rows.
     */
    private void putBack() {
        busy = true;
        write(
                known,
                Guard.absent(),
                answer -> {
                    if (answer.answer().filter(Outcome::isApplied).isPresent()) {
                        LOG.info("restored the /history key, which the DCS had lost");
                    } else {
                        LOG.info("could not restore the lost /history key: {}", answer.describe());
                    }
                    pause(RETRY);
                });
    }

    /**
     * @param timeline of the server, which takes writes under the lease; 0 if unknown
     */
    void keep(ClusterView view, int timeline) {
        Optional<HistoryLine> told =
                view.history()
                        .flatMap(TimelineHistory::last)
                        .filter(line -> line.timeline() == timeline - 1)
                        .filter(line -> line.newLeader().isPresent());
        boolean ends =
                timeline == 1
                        ? view.history().filter(List::isEmpty).isPresent()
                        : told.isPresent() && told.equals(compared);
        if (busy || timeline == 0 || ends || isTaken(view, timeline)) {
            return;
        }
        busy = true;
        if (timeline == 1) {
            put(view, timeline, List.of());
        } else {
            postgres.history(
                    timeline, lines -> read(view, timeline, withSkipped(lines, timeline), told));
        }
    }

    /**
     * Readers take the cluster's timeline from the last line, so that line must be its number - 1.
     */
    private List<HistoryLine> withSkipped(List<HistoryLine> lines, int timeline) {
        Optional<HistoryLine> parent = last(lines).filter(line -> line.timeline() < timeline - 1);
        if (parent.isEmpty()) {
            return lines;
        }
        List<HistoryLine> all = new ArrayList<>(lines);
        all.add(
                new HistoryLine(
                        timeline - 1,
                        parent.get().switchedAt(),
                        "skipped because another server had used this number",
                        Optional.of(IsoTime.text(scheduler.wall().atOffset(ZoneOffset.UTC))),
                        Optional.of(configuration.options().name())));
        return all;
    }

    /** Writes the history of the site that this cluster has followed, unless that is under way. */
    void adopt(ClusterView view, List<HistoryLine> lines) {
        int timeline = last(lines).orElseThrow().timeline() + 1;
        if (!busy && !isTaken(view, timeline)) {
            busy = true;
            put(view, timeline, merged(lines));
        }
    }

    private static Optional<HistoryLine> last(List<HistoryLine> lines) {
        return lines.isEmpty() ? Optional.empty() : Optional.of(lines.get(lines.size() - 1));
    }

    /** The view is older than what was written, or shows it. */
    private boolean isTaken(ClusterView view, int timeline) {
        return written.filter(last -> last.timeline() == timeline)
                .filter(
                        last ->
                                view.snapshot().sentAt() - last.at() < 0
                                        || view.history().filter(last.lines()::equals).isPresent())
                .isPresent();
    }

    /**
     * What the store has is worth more than nothing.
     *
     * @param told where the store says that a timeline of this number began
     */
    private void read(
            ClusterView view, int timeline, List<HistoryLine> lines, Optional<HistoryLine> told) {
        if (told.isPresent() && last(lines).map(own -> own.isSameSwitch(told.get())).orElse(true)) {
            compared = told;
            busy = false;
        } else if (lines.isEmpty()) {
            pause(UNREADABLE);
        } else {
            put(view, timeline, merged(lines));
        }
    }

    /** Times and names that are known already stay with their lines. */
    private List<HistoryLine> merged(List<HistoryLine> local) {
        List<HistoryLine> all = local.stream().map(this::asKnown).toList();
        int limit = configuration.settings().maxTimelinesHistory();
        return limit > 0 && all.size() > limit ? all.subList(all.size() - limit, all.size()) : all;
    }

    private HistoryLine asKnown(HistoryLine line) {
        return Stream.concat(known.stream(), sent.stream())
                .filter(k -> k.isSameSwitch(line) && k.newLeader().isPresent())
                .findFirst()
                .orElse(line);
    }

    /** Only over what the view shows: a later line may know a time and a leader. */
    private void put(ClusterView view, int timeline, List<HistoryLine> lines) {
        sent = lines;
        Guard guard =
                view.snapshot()
                        .entry(EntryKind.HISTORY)
                        .map(entry -> Guard.version(entry.version()))
                        .orElse(Guard.absent());
        write(lines, guard, answer -> answered(timeline, lines, answer));
    }

    private void write(
            List<HistoryLine> lines, Guard guard, Consumer<StoreAnswer<Outcome<Version>>> to) {
        store.submit(
                StorePort.Lane.VIEW,
                timeout.get(),
                (dcs, deadline) ->
                        dcs.write(
                                EntryKind.HISTORY,
                                Optional.of(ClusterCodec.history(lines)),
                                guard,
                                deadline),
                to);
    }

    private void answered(
            int timeline, List<HistoryLine> lines, StoreAnswer<Outcome<Version>> answer) {
        if (answer.answer().filter(Outcome::isApplied).isPresent()) {
            written = Optional.of(new Written(timeline, lines, scheduler.nanos()));
            busy = false;
        } else {
            LOG.warn(answer.describe("could not write the /history key: "));
            pause(RETRY);
        }
    }

    private void pause(Duration time) {
        scheduler.after(time, () -> busy = false);
    }
}
