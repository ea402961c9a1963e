package io.matriarch.engine.port;

import java.util.Map;

/**
 * The members that this one knew before its data directory became empty. It does not bootstrap a
 * new cluster while one of them may have data.
 *
 * @param apiUrls the REST API address of each, by name
 * @param overridden the operator has ordered a bootstrap regardless of other members
 * @param overrideCommand the shell command that gives that order
 */
public record FormerMembers(
        Map<String, String> apiUrls, boolean overridden, String overrideCommand) {

    public static final FormerMembers NONE = new FormerMembers(Map.of(), false, "");

    public FormerMembers {
        apiUrls = Map.copyOf(apiUrls);
    }
}
