package io.matriarch.engine.restore;

import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.ClusterView;
import java.util.Map;
import java.util.Optional;

/**
 * A dynamic configuration that was stored before the DCS has a cluster, as {@code matriarchctl
 * apply} does for a rebuild. A restore keeps it, because it is newer than that in the backup.
 */
public final class RebuildSettings {
    private static final String STRICT = "synchronous_mode_strict";

    private RebuildSettings() {}

    /** Empty if the DCS has a cluster, or only the state of the restore. */
    public static Optional<Map<String, Object>> of(ClusterView view) {
        Map<String, Object> settings = MaintenanceRunCodec.without(view.config().orElse(Map.of()));
        settings.remove("pause");
        return view.systemId().isPresent() || settings.isEmpty()
                ? Optional.empty()
                : Optional.of(settings);
    }

    /**
     * The dynamic configuration of the backup. A copy with a single member could never commit in
     * strict mode, so that member's file can turn it off.
     *
     * @param bootstrap {@code bootstrap.dcs} of the restoring member
     */
    public static Map<String, Object> ofBackup(
            Map<String, Object> backup, Map<String, Object> bootstrap, ClusterView view) {
        Map<String, Object> settings = MaintenanceRunCodec.without(backup);
        if (view.members().size() < 2
                && bootstrap.get(STRICT) != null
                && !Words.on(bootstrap.get(STRICT))) {
            settings.replace(STRICT, false);
        }
        return settings;
    }
}
