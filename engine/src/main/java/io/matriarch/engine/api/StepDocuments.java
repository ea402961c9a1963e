package io.matriarch.engine.api;

import java.util.List;
import java.util.Optional;

/** The responses to single steps of {@code POST /restore} and {@code POST /upgrade}. */
public final class StepDocuments {
    private StepDocuments() {}

    /** The step {@code check} of a restore: the backup that would be used. */
    public record RestoreCheck(@Required String source, List<String> notes) {}

    /** The step {@code backups}: empty unless this member leads, and has listed the repository. */
    public record Backups(Optional<BackupsDocument> backups) {}

    /** The step {@code effects}: what a cutover would do to the restored data. */
    public record Effects(List<String> notes) {}

    /** The step {@code archive}: the LSN up to which WAL is archived. */
    public record Archived(@Required String position, @Required long timeline) {}

    /** The step {@code compare}: the member's commits that the restored data lacks, if any. */
    public record Comparison(Optional<String> missing) {}

    /** The step {@code commits}: the commits since a timeline began. */
    public record Commits(@Required String summary) {}

    /** Any JSON object, for a request that only has to succeed. */
    public record Ignored() {}

    /** The step {@code read} of an upgrade: a part of the leader's package, in Base64. */
    public record PackagePart(@Required String data) {}
}
