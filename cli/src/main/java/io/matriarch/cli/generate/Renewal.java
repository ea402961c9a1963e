package io.matriarch.cli.generate;

/** What to replace although it is still valid. The last three are the steps of a CA replacement. */
public enum Renewal {
    NONE,
    CERTIFICATES,
    /** Trust a new CA in addition. */
    ADD_CA,
    /** Issue all certificates from the new CA. */
    SWITCH_CA,
    /** Stop trusting the old CA. */
    DROP_OLD_CA
}
