package io.matriarch.engine.port;

import java.util.Map;
import java.util.Optional;

/**
 * The members that this one knew before its data directory became empty. It does not bootstrap a
 * new cluster while one of them may have data.
 *
 * @param apiUrls the REST API address of each, by name
 * @param overridden the operator has ordered a bootstrap regardless of other members
 * @param overrideCommand the shell command that gives that order
 * @param backups why the backup repository speaks against a bootstrap
 */
public record FormerMembers(
        Map<String, String> apiUrls,
        boolean overridden,
        String overrideCommand,
        Optional<String> backups) {

    public static final FormerMembers NONE = new FormerMembers(Map.of(), false, "");

    public FormerMembers(Map<String, String> apiUrls, boolean overridden, String overrideCommand) {
        this(apiUrls, overridden, overrideCommand, Optional.empty());
    }

    public FormerMembers {
        apiUrls = Map.copyOf(apiUrls);
    }

    public FormerMembers withBackups(Optional<String> objection) {
        return new FormerMembers(apiUrls, overridden, overrideCommand, objection);
    }
}
