package io.matriarch.cli.generate;

import java.util.Map;

/**
 * The key {@code take_over} of {@code cluster.yml}. It counts only until the cluster exists.
 *
 * @param member whose existing server becomes the first primary
 */
public record Takeover(String member) implements Section {
    public static final String KEY = "take_over";

    static Takeover read(SpecMapping file) {
        return new Takeover(file.required(KEY, String.class));
    }

    @Override
    public Map<String, Object> document() {
        return Map.of(KEY, member);
    }
}
