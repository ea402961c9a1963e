package io.matriarch.engine.api;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.codec.ProblemCodec;
import io.matriarch.engine.codec.RoleChangeCodec;
import io.matriarch.engine.codec.TermCodec;
import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.RoleChange;
import io.matriarch.engine.model.UpgradeFindings;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.procedure.MemberProgress;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Selects the codec of a record. Some have one of their own, mostly because they are also stored in
 * the DCS or on disk.
 */
final class ModelCodecs {
    private ModelCodecs() {}

    static Map<String, Object> write(Record value) {
        if (value instanceof Problem problem) {
            return ProblemCodec.values(problem);
        } else if (value instanceof RoleChange change) {
            return RoleChangeCodec.document(change);
        } else if (value instanceof ElectionReport report) {
            return TermCodec.values(report);
        } else if (value instanceof WalPosition wal) {
            Map<String, Object> values = new LinkedHashMap<>();
            TermCodec.putWal(values, wal);
            return values;
        } else if (value instanceof CopyProgress progress) {
            return progress.values();
        } else if (value instanceof MaintenanceRun run) {
            return MaintenanceRunCodec.progress(run);
        } else if (value instanceof ClusterMember member) {
            return member.toJson();
        }
        return DocumentCodec.writeComponents(value);
    }

    static Optional<?> read(Class<?> type, Map<String, Object> json) {
        if (type == Problem.class) {
            return ProblemCodec.problem(new Fields(json));
        } else if (type == RoleChange.class) {
            return RoleChangeCodec.parse(new Fields(json));
        } else if (type == ElectionReport.class) {
            return TermCodec.report(new Fields(json));
        } else if (type == WalPosition.class) {
            return TermCodec.wal(new Fields(json));
        } else if (type == CopyProgress.class) {
            return CopyProgress.of(json);
        } else if (type == MemberProgress.class) {
            return Optional.of(MemberProgress.of(json));
        } else if (type == UpgradeFindings.class) {
            return Optional.of(UpgradeCodec.findings(json));
        }
        return DocumentCodec.readComponents(type, json);
    }

    /** How many items of a list are read. */
    static int maxItems(Type item) {
        return item == Problem.class ? ProblemCodec.MAX_PROBLEMS : Integer.MAX_VALUE;
    }
}
