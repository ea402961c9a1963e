package io.matriarch.engine.codec;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.UpgradeFindings;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeStep;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The JSON of a major upgrade, in {@code POST /upgrade} and in a member's state file. The readers
 * throw {@link IllegalArgumentException} if a required field is missing.
 */
public final class UpgradeCodec {
    private UpgradeCodec() {}

    public static Map<String, Object> write(UpgradePlan plan) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", plan.id());
        json.put("leader", plan.leader());
        plan.spare().ifPresent(name -> json.put("spare", name));
        json.put("members", plan.members());
        json.put("bin_dir", plan.binDir());
        json.put("old_system_id", plan.oldSystemId());
        json.put("from", plan.from());
        json.put("to", plan.to());
        return json;
    }

    public static UpgradePlan plan(Map<String, Object> json) {
        Fields fields = new Fields(json);
        return new UpgradePlan(
                text(json, "id"),
                text(json, "leader"),
                fields.text("spare"),
                texts(json, "members"),
                text(json, "bin_dir"),
                text(json, "old_system_id"),
                Integer.parseInt(text(json, "from")),
                Integer.parseInt(text(json, "to")));
    }

    /** An empty object if the member takes part in no upgrade. */
    public static Map<String, Object> write(Optional<UpgradeState> state) {
        Map<String, Object> json = new LinkedHashMap<>();
        state.ifPresent(
                it -> {
                    json.putAll(write(it.plan()));
                    json.put("phase", it.phase().text());
                    json.put("old_bin_dir", it.oldBinDir());
                    if (!it.done().isEmpty()) {
                        json.put("done", it.done().stream().map(UpgradeStep::text).toList());
                    }
                    it.checkpoint().ifPresent(lsn -> json.put("checkpoint", lsn.toString()));
                    it.cloneReason().ifPresent(reason -> json.put("clone_reason", reason));
                });
        return json;
    }

    public static Optional<UpgradeState> state(Map<String, Object> json) {
        if (json.isEmpty()) {
            return Optional.empty();
        }
        Fields fields = new Fields(json);
        return Optional.of(
                new UpgradeState(
                        plan(json),
                        UpgradeState.Phase.valueOf(text(json, "phase").toUpperCase(Locale.ROOT)),
                        fields.text("old_bin_dir").orElse(""),
                        fields.text("checkpoint").map(Lsn::parse),
                        fields.text("clone_reason"),
                        optionalTexts(json, "done").stream().map(UpgradeStep::parse).toList()));
    }

    public static UpgradeFindings findings(Map<String, Object> json) {
        Fields fields = new Fields(json);
        return new UpgradeFindings(
                fields.integer("from"),
                fields.integer("to"),
                fields.truthy("checksums"),
                texts(json, "obstacles"),
                texts(json, "notes"),
                optionalTexts(json, "awaited_slots"));
    }

    /** A required scalar, as text. */
    public static String text(Map<String, Object> json, String key) {
        return new Fields(json).text(key).orElseThrow(() -> missing(key));
    }

    /** A required list of texts. */
    public static List<String> texts(Map<String, Object> json, String key) {
        if (json.get(key) instanceof List<?> list) {
            return list.stream().map(String::valueOf).toList();
        }
        throw missing(key);
    }

    /** A list of texts that an earlier release has not written. */
    public static List<String> optionalTexts(Map<String, Object> json, String key) {
        return json.containsKey(key) ? texts(json, key) : List.of();
    }

    private static IllegalArgumentException missing(String key) {
        return new IllegalArgumentException("field \"" + key + "\" is missing");
    }
}
