package io.matriarch.engine.host;

/** The files in a host's configuration directory in which {@code apply} keeps its state. */
public enum Marker {
    RELOAD_DUE(".reload-due"),
    /** Names the process of the daemon that must be restarted. */
    RESTART_DUE(".restart-due"),
    PARAMETERS_DUE(".parameters-due"),
    PAUSED(".paused-by-apply"),
    TAKEOVER(".takeover"),
    REVISION(".revision"),
    CLUSTER_FILE(".applied-cluster.yml"),
    BOOTSTRAP(".applied-bootstrap.yml"),
    PASSWORDS(".applied-passwords.yml");

    private final String fileName;

    Marker(String fileName) {
        this.fileName = fileName;
    }

    public String fileName() {
        return fileName;
    }
}
