package io.matriarch.engine.decide.rules;

import java.util.regex.Pattern;

/** Text that must not appear in messages for operators. */
public final class MessagePatterns {
    /** The default text of a record, an Optional, a Duration, an object or a DCS enum. */
    public static final Pattern JAVA_TO_STRING =
            Pattern.compile(
                    String.join(
                            "|",
                            "\\b[A-Z]\\w*\\[(\\w+=|])",
                            "\\bOptional\\w*(\\[|\\.empty)",
                            "\\bPT-?[0-9][0-9.]*[HMS]",
                            "\\w@[0-9a-f]{5,8}\\b",
                            "\\b[A-Z]+(_[A-Z]+)+\\b",
                            "\\b(INITIALIZE|CONFIG|LEADER|FAILOVER|SYNC|HISTORY)\\b"));

    /** A result. A decision cannot report one, because its effects have not run yet. */
    public static final Pattern RESULT =
            Pattern.compile(
                    "^(PAUSE: )?(promoted|demoted|acquired|released|removed|stopped|initialized"
                            + "|Enabled|Disabled|Synchronous standby status assigned)\\b");

    private MessagePatterns() {}
}
