package io.matriarch.engine.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.ClusterView;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildSettingsTest {
    private static final String STRICT = "synchronous_mode_strict";

    @ParameterizedTest
    @CsvSource({"a, false, false", "a, true, true", "a, , true", "a b, false, true"})
    void onlyASingleMemberWhoseFileSaysSoEndsTheStrictModeOfTheBackup(
            String members, Boolean inFile, boolean expected) {
        Map<String, String> keys = new HashMap<>();
        for (String name : members.split(" ")) {
            keys.put("members/" + name, "{}");
        }
        ClusterView view = ClusterCodec.view(SnapshotDocument.snapshot(keys));

        assertThat(
                        RebuildSettings.ofBackup(
                                Map.of(STRICT, true, "ttl", 40),
                                Collections.singletonMap(STRICT, inFile),
                                view))
                .isEqualTo(Map.of(STRICT, expected, "ttl", 40));
    }
}
