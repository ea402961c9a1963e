package io.matriarch.engine.config.value;

/** The configuration cannot be used. The message is one sentence: what, where, what to do. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String path;

    public ConfigException(String message) {
        this("", message);
    }

    /**
     * @param path of the setting that is refused, dotted
     */
    public ConfigException(String path, String message) {
        super(message);
        this.path = path;
    }

    public ConfigException(String message, Throwable cause) {
        super(message, cause);
        this.path = "";
    }

    /** The setting that is refused; empty if it is not a single one. */
    public String path() {
        return path;
    }
}
