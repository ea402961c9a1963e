package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.model.SampleTerms.wal;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.WalPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The true contents of WAL in the election model, computed without {@link Branch#shareOf}. */
final class ModelWal {
    private ModelWal() {}

    /** The WAL up to this record. Records are numbered from 1. */
    static WalPosition upTo(Branch branch, long record) {
        List<Branch.Switchpoint> points = branch.switchpoints();
        for (int i = 0; i < points.size(); i++) {
            if (record <= points.get(i).end().bytes()) {
                return wal(new Branch(points.get(i).timeline(), points.subList(0, i)), record);
            }
        }
        return wal(branch, record);
    }

    static boolean isOn(Branch branch, WalPosition position) {
        return upTo(branch, position.end().bytes()).equals(position);
    }

    static boolean contains(WalPosition whole, WalPosition part) {
        return !part.end().after(whole.end()) && isOn(whole.branch(), part);
    }

    /** The part of this WAL that is on the branch. */
    static WalPosition common(Branch branch, WalPosition position) {
        WalPosition part = position;
        while (!isOn(branch, part)) {
            part = upTo(part.branch(), part.end().bytes() - 1);
        }
        return part;
    }

    /** The WAL with one more record of this branch. */
    static WalPosition next(Branch branch, WalPosition position) {
        return upTo(branch, position.end().bytes() + 1);
    }

    /** A promotion writes one record on the new timeline. */
    static WalPosition promoted(WalPosition position, int timeline) {
        List<Branch.Switchpoint> points = new ArrayList<>(position.branch().switchpoints());
        points.add(new Branch.Switchpoint(position.branch().timeline(), position.end()));
        return next(new Branch(timeline, points), position);
    }

    /** The /history key of a branch. It has a line for each skipped timeline number too. */
    static List<HistoryLine> historyKey(Branch branch) {
        List<HistoryLine> lines = new ArrayList<>();
        List<Branch.Switchpoint> points = branch.switchpoints();
        for (int i = 0; i < points.size(); i++) {
            int child = i + 1 < points.size() ? points.get(i + 1).timeline() : branch.timeline();
            for (int timeline = points.get(i).timeline(); timeline < child; timeline++) {
                lines.add(
                        new HistoryLine(
                                timeline,
                                points.get(i).end(),
                                "",
                                Optional.empty(),
                                Optional.empty()));
            }
        }
        return lines;
    }
}
