package io.matriarch.cli.terminal;

/** The values of {@code --format}, and the tree of {@code topology}, which is no value of it. */
public enum Format {
    PRETTY,
    TSV,
    JSON,
    YAML,
    YML,
    TOPOLOGY;

    /** Drawn as a box with title and footer. */
    public boolean isBox() {
        return this == PRETTY || this == TOPOLOGY;
    }
}
