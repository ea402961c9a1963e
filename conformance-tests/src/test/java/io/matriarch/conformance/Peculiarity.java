package io.matriarch.conformance;

import static io.matriarch.conformance.Fault.breaking;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Stores on which a test of the kit comes to no verdict, or to none but one. */
enum Peculiarity implements Planted {
    /** Grants less than {@link CappedTtlKit} wants, and says so. */
    THE_TTL_IS_CAPPED(breaking("S2").at(Peculiarity::capped)),

    A_RENEWAL_AFTER_A_RELEASE_IS_NOT_APPLIED(
            breaking("D2")
                    .client(
                            sound ->
                                    new Wrapped(sound) {
                                        private boolean released;

                                        @Override
                                        public Outcome<Outcome.Done> release(
                                                Lease lease,
                                                Optional<Value> lastStatus,
                                                Deadline deadline) {
                                            released = true;
                                            return super.release(lease, lastStatus, deadline);
                                        }

                                        @Override
                                        public Outcome<Lease> renew(
                                                Snapshot seen,
                                                LeaderUpdate update,
                                                Deadline deadline) {
                                            if (released) {
                                                throw new DcsException.NotApplied("connecting");
                                            }
                                            return super.renew(seen, update, deadline);
                                        }
                                    })),

    /** A rival gets no answer in the last part of a lease. */
    A_REFUSAL_TAKES_AS_LONG_AS_A_LEASE(
            breaking("L2")
                    .acquire(
                            (sound, judged, deadline) -> {
                                Outcome<Lease> outcome = sound.dcs().acquire(judged, deadline);
                                RealTime.pass(
                                        outcome.isApplied()
                                                ? Duration.ZERO
                                                : sound.config().settings().ttl());
                                return outcome;
                            })),

    /** Correct: the watch compares snapshots of the watched entries every 300 ms. */
    THE_WATCH_POLLS(breaking("N5").at(Peculiarity::polling)),

    /** As on an overloaded machine: only one call in twenty is sent before its deadline. */
    MOST_CALLS_TIME_OUT(breaking("D4").client(Peculiarity::overloaded)),

    /** Each process of a history ends so, and with it the history. */
    CLOSING_A_MEMBER_THROWS(
            breaking("O1")
                    .afterClose(
                            sound -> {
                                if (sound.config().member().isPresent()) {
                                    throw new IllegalStateException("closed already");
                                }
                            }));

    private static final Duration LARGEST_TTL = Duration.ofMillis(1200);

    private final Fault fault;

    Peculiarity(Fault fault) {
        this.fault = fault;
    }

    @Override
    public Fault fault() {
        return fault;
    }

    private static Dcs overloaded(Wrapped.Sound sound) {
        AtomicInteger calls = new AtomicInteger();
        return (Dcs)
                Proxy.newProxyInstance(
                        Dcs.class.getClassLoader(),
                        new Class<?>[] {Dcs.class},
                        (proxy, method, arguments) -> {
                            if (List.of(method.getParameterTypes()).contains(Deadline.class)
                                    && calls.getAndIncrement() % 20 != 0) {
                                throw new DcsException.NotApplied("timed out");
                            }
                            return method.invoke(sound.dcs(), arguments);
                        });
    }

    private static Wrapped capped(Site site) {
        DcsConfig config = site.config();
        DcsConfig granted =
                new DcsConfig(
                        config.scope(),
                        config.member(),
                        config.section(),
                        capped(config.settings()),
                        config.ticker());
        return new Wrapped(new Site(granted, site.listener(), site.store()).open()) {
            @Override
            public DcsTraits traits() {
                DcsTraits told = super.traits();
                return new DcsTraits(
                        told.effectiveTtl(),
                        told.smallestTtl(),
                        false,
                        true,
                        "the store grants no more than " + LARGEST_TTL + "; raise its limit");
            }

            @Override
            public void reconfigure(DcsSettings settings) {
                super.reconfigure(capped(settings));
            }
        };
    }

    private static DcsSettings capped(DcsSettings wanted) {
        return wanted.ttl().compareTo(LARGEST_TTL) > 0
                ? new DcsSettings(LARGEST_TTL, wanted.loopWait(), wanted.retryTimeout())
                : wanted;
    }

    private static Dcs polling(Site site) {
        Wrapped.Sound sound = site.open(hint -> {});
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(RealTime::daemon);
        AtomicReference<Map<EntryKind, Entry>> last = new AtomicReference<>(Map.of());
        Runnable poll =
                () -> {
                    Deadline deadline = Deadline.after(Ticker.system(), Duration.ofSeconds(1));
                    Map<EntryKind, Entry> now =
                            sound.dcs().read(site.config().scope(), deadline).entries();
                    if (!last.getAndSet(now).equals(now)) {
                        site.listener().changed(Set.of());
                    }
                };
        timer.scheduleWithFixedDelay(poll, 300, 300, TimeUnit.MILLISECONDS);
        return new Wrapped(sound) {
            @Override
            public void close() {
                timer.shutdownNow();
                super.close();
            }
        };
    }
}
