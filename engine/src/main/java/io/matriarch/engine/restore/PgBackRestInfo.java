package io.matriarch.engine.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.codec.Json;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the output of {@code pgbackrest info --output=json}, for the daemon and matriarchctl. */
public final class PgBackRestInfo {
    /**
     * An empty file in {@code backup/STANZA}, which the backup job keeps while the disk is nearly
     * full. pgBackRest does not show the free space, and does not always name that cause.
     */
    public static final String FULL_MARKER = "matriarch-disk-is-full";

    /** The status codes for a repository that could be read. */
    private static final int LAST_READABLE_STATUS = 5;

    private static final Pattern S3_MESSAGE = Pattern.compile("<Message>([^<]*)");

    /** The line after a colon, if it is an error of the storage. Others can quote stored bytes. */
    private static final Pattern NESTED_ERROR =
            Pattern.compile("\\A.*:\\s+(?:File|Path|Host|Kernel|Protocol)\\w*Error: (.*)");

    private static final Pattern UNDECODABLE =
            Pattern.compile("(Crypto|Format)Error] unable to load info file");

    private PgBackRestInfo() {}

    /** The first stanza in the output. */
    public static Fields stanza(String output) {
        // With a wrong key, the message quotes decrypted bytes, which pgBackRest does not escape.
        return new Fields(Json.objects(output.replaceAll("\\p{Cntrl}", " ")).get(0));
    }

    /** Why this entry of {@code repo} could not be read. */
    public static Optional<String> error(Fields repository) {
        return Optional.of(repository.child("status"))
                .filter(status -> status.integer("code") > LAST_READABLE_STATUS)
                .map(status -> cause(status.required("message")));
    }

    /** Shortens an error message, whose rest can be a whole HTTP exchange with an access key. */
    public static String cause(String message) {
        Matcher s3 = S3_MESSAGE.matcher(message);
        Matcher nested = NESTED_ERROR.matcher(message);
        return message.strip().lines().findFirst().orElse("no reason was given")
                + (nested.find() ? " " + nested.group(1).strip() : "")
                + (s3.find() ? " " + s3.group(1) : "")
                + (UNDECODABLE.matcher(message).find() ? " check the encryption key" : "");
    }

    /**
     * Whether this entry of {@code backup} has all its files. The output comes from an index, which
     * only the next backup corrects.
     *
     * @param directories the output of {@code repo-ls backup/STANZA}
     */
    public static boolean isComplete(Fields backup, List<String> directories) {
        return directories.contains(backup.required("label"))
                && directories.containsAll(backup.texts("reference"));
    }
}
