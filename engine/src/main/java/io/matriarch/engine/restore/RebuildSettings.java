package io.matriarch.engine.restore;

import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.ClusterView;
import java.util.Map;
import java.util.Optional;

/**
 * A dynamic configuration that was stored before the DCS has a cluster, as {@code matriarchctl
 * apply} does for a rebuild. A restore keeps it, because it is newer than that in the backup.
 */
public final class RebuildSettings {
    private RebuildSettings() {}

    /** Empty if the DCS has a cluster, or only the state of the restore. */
    public static Optional<Map<String, Object>> of(ClusterView view) {
        Map<String, Object> settings = MaintenanceRunCodec.without(view.config().orElse(Map.of()));
        settings.remove("pause");
        return view.systemId().isPresent() || settings.isEmpty()
                ? Optional.empty()
                : Optional.of(settings);
    }
}
