package io.matriarch.conformance;

import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Outcome.Refusal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** O7: a refusal has the reason that fits its call. Other rules test that the calls are refused. */
interface RefusalRules extends Rules {
    @Test
    default void O7_aRefusalHasTheReasonThatFitsItsCall() {
        Client former = bench().member("a");
        Client holder = bench().member("b");
        Lease lease = former.take();
        former.release(lease);
        holder.take();
        expect("renew", former.renew(), Refusal.HELD_BY_OTHER, Refusal.NOT_MINE);
        expect(
                "release",
                former.release(lease),
                Refusal.HELD_BY_OTHER,
                Refusal.NOT_MINE,
                Refusal.MISSING);

        Guard outdated = Guard.version(former.put(EntryKind.SYNC, "1"));
        former.put(EntryKind.SYNC, "2");
        expect("creation", former.write(EntryKind.SYNC, "3", Guard.absent()), Refusal.EXISTS);
        expect(
                "outdated write",
                former.write(EntryKind.SYNC, "3", outdated),
                Refusal.VERSION_CHANGED);
        former.delete(EntryKind.SYNC, Guard.any());
        expect(
                "write of a deleted entry",
                former.write(EntryKind.SYNC, "3", outdated),
                Refusal.MISSING,
                Refusal.VERSION_CHANGED);
    }

    private static void expect(String call, Outcome<?> outcome, Refusal... reasons) {
        if (outcome instanceof Outcome.Refused<?> refused
                && !List.of(reasons).contains(refused.reason())) {
            throw new NotKept(
                    "the rule is a SHOULD: a refused %s has the reason %s, expected one of %s"
                            .formatted(call, refused.reason(), List.of(reasons)));
        }
    }
}
