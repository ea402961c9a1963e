package io.matriarch.engine.config;

import io.matriarch.engine.config.value.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What makes a new cluster.
 *
 * @param dcs the first dynamic configuration
 * @param method {@code initdb} or the name of a custom method
 * @param methodSection the custom method's section, in file order
 * @param initdb options as command-line words ({@code --encoding=UTF8}), already checked
 * @param pgHba lines appended once
 * @param postBootstrap script run after the first start
 */
public record BootstrapConfig(
        Map<String, Object> dcs,
        String method,
        Map<String, Object> methodSection,
        List<String> initdb,
        List<String> pgHba,
        Optional<String> postBootstrap) {
    private static final String RECOVERY = "recovery_conf";
    private static final String KEEP = "keep_existing_recovery_conf";

    public BootstrapConfig withDcs(Map<String, Object> other) {
        return new BootstrapConfig(other, method, methodSection, initdb, pgHba, postBootstrap);
    }

    /** Whether a command of the operator's makes the data directory, and not initdb. */
    public boolean custom() {
        return !method.equals("initdb") && methodSection.containsKey("command");
    }

    /**
     * How PostgreSQL is to recover what the custom method has made, as it reads these settings.
     * Written as a mapping, or as a list of mappings like the options of initdb.
     */
    public Map<String, String> recoveryConf() {
        Map<String, String> settings = new LinkedHashMap<>();
        for (Object part : recoveryParts()) {
            if (part instanceof Map<?, ?> written) {
                written.forEach(
                        (name, value) -> {
                            if (value != null) {
                                settings.put(name.toString(), Words.guc(value));
                            }
                        });
            }
        }
        return settings;
    }

    /** Whether something stands there that is no setting: nobody may guess what it asks for. */
    public boolean recoveryUnreadable() {
        return recoveryParts().stream()
                .anyMatch(part -> !(part instanceof Map<?, ?>) && Words.on(part));
    }

    private List<?> recoveryParts() {
        Object written = methodSection.get(RECOVERY);
        return written instanceof List<?> parts ? parts : Stream.ofNullable(written).toList();
    }

    /** Whether the recovery goes as the custom method itself has set it up; empty if not set. */
    public Optional<Boolean> keepsRecovery() {
        return Optional.ofNullable(methodSection.get(KEEP)).map(Words::on);
    }
}
