package io.matriarch.engine.restore;

import java.util.Locale;

/** The two data directories of the restoring member. At most one of them is at {@code data_dir}. */
public enum DataSet {
    /** The member's data from before the restore. */
    PREVIOUS,
    RESTORED;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
