package io.matriarch.engine.api;

import io.matriarch.engine.model.AlteredSettings;
import java.util.Map;

/** The response of {@code POST /settings-check}. */
public record SettingsCheckDocument(@Required Map<String, String> alterSystem) {
    public AlteredSettings settings() {
        return new AlteredSettings(alterSystem);
    }
}
