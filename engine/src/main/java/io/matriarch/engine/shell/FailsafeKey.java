package io.matriarch.engine.shell;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StateFilePort;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Whom the failsafe key names. Only they may take the lease of a leader that lost the store, so all
 * of them have to agree that it goes on: also those whom the key may name by a write whose answer
 * got lost. The next daemon has to know them too, so they are noted before they are written. Lives
 * on the decision lane.
 */
final class FailsafeKey {
    /** A write whose answer got lost may take effect this long after its budget. */
    private static final Duration LATE = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final StateFilePort postgres;
    private final Configuration configuration;
    private final Runnable due;

    private Map<String, String> read;
    private Map<String, String> wanted;
    private Map<String, String> noting;
    private Map<String, String> noted;
    private boolean led;

    /** What was written and perhaps not read yet, with its latest deadline; the newest is last. */
    private final Map<Map<String, String>, Long> written = new LinkedHashMap<>();

    private final Map<String, Long> heard = new HashMap<>();

    /**
     * @param due runs when the key has to be written with the next renewal
     */
    FailsafeKey(
            Scheduler scheduler,
            StateFilePort postgres,
            Configuration configuration,
            Runnable due) {
        this.scheduler = scheduler;
        this.postgres = postgres;
        this.configuration = configuration;
        this.due = due;
        this.read = postgres.inheritedFailsafe();
        this.wanted = read;
        this.noted = read;
        this.noting = read;
    }

    /**
     * @param leads whether this member sees to the key
     */
    void see(ClusterView view, boolean leads) {
        long over = view.snapshot().sentAt() - LATE.toNanos();
        written.values().removeIf(at -> at - over < 0);
        read = view.failsafe();
        wanted = leads && configuration.settings().failsafeMode() ? present(view) : read;
        Map<String, String> all = possible();
        all.putAll(wanted);
        if (!read.containsKey(me())) {
            // The next daemon may ask nobody either before the store has shown that it is named.
            all.remove(me());
        }
        if (!all.equals(noting) || leads && !led) {
            // A copy of the data may have come since they were noted last.
            note(all);
        }
        led = leads;
    }

    /** After an outage records come back one by one: whoever agreed a moment ago is there. */
    private Map<String, String> present(ClusterView view) {
        Map<String, String> members = new TreeMap<>();
        long lately = scheduler.nanos() - configuration.settings().ttl().toNanos();
        read.forEach(
                (name, url) -> {
                    if (heard.getOrDefault(name, lately) - lately > 0) {
                        members.put(name, url);
                    }
                });
        for (Member member : view.members().values()) {
            member.apiUrl().ifPresent(url -> members.put(member.name(), url));
        }
        members.put(me(), configuration.options().apiUrl());
        return members;
    }

    private void note(Map<String, String> all) {
        noting = all;
        postgres.noteFailsafe(
                all,
                done -> {
                    if (done) {
                        noted = all;
                    } else if (noting.equals(all)) {
                        noting = noted; // the next look tries again
                    }
                    if (isDue()) {
                        due.run();
                    }
                });
    }

    private boolean isDue() {
        return !wanted.equals(read)
                && wanted.containsKey(me())
                && wanted.keySet().stream()
                        .allMatch(name -> name.equals(me()) || noted.containsKey(name));
    }

    private String me() {
        return configuration.options().name();
    }

    /** What a leader writes with a renewal that has this timeout; empty if the key is current. */
    Optional<Value> update(Duration timeout) {
        if (!isDue()) {
            return Optional.empty();
        }
        // A silent store is told the same again and again.
        long deadline = scheduler.nanos() + timeout.toNanos();
        Long earlier = written.remove(wanted);
        written.put(wanted, earlier == null || deadline - earlier > 0 ? deadline : earlier);
        return Optional.of(ClusterCodec.failsafe(wanted));
    }

    /** The member has just answered a question of this leader. */
    void heard(String member) {
        heard.put(member, scheduler.nanos());
    }

    private Map<String, String> possible() {
        Map<String, String> members = new TreeMap<>();
        written.keySet().forEach(members::putAll);
        members.putAll(read);
        return members;
    }

    /**
     * The store has shown everybody whom the key may name. Else one that was written last may have
     * led since, and nobody has asked it what it has.
     */
    boolean isRead() {
        return read.keySet().containsAll(possible().keySet());
    }

    /**
     * The others that have to agree, with their URLs. Empty if this member cannot ask them: the
     * mode is off, or the key does not name it, so that the others may not know of its leading.
     */
    Optional<Map<String, String>> others() {
        if (!configuration.settings().failsafeMode() || !read.containsKey(me())) {
            return Optional.empty();
        }
        Map<String, String> others = possible();
        others.remove(me());
        return Optional.of(others);
    }
}
