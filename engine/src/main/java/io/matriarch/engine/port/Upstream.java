package io.matriarch.engine.port;

import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.engine.model.Settings;
import java.util.Objects;
import java.util.Optional;

/**
 * Whom a standby streams from.
 *
 * @param member the member's name
 * @param connUrl {@code postgres://host:port/database}; of another site it may name several
 *     addresses with commas, and none if only its archive is read
 */
public record Upstream(String member, String connUrl) {
    /** In the place of a member's name. */
    private static final String OTHER_SITE = "the primary cluster";

    public Upstream {
        Objects.requireNonNull(member, "member");
        Objects.requireNonNull(connUrl, "connUrl");
    }

    /** Whoever takes writes there. */
    public static Upstream of(OtherSite site) {
        return otherSite(site.url());
    }

    /** Likewise of the site that a standby cluster follows, if it can be reached at all. */
    public static Optional<Upstream> followedBy(Settings settings) {
        return settings.otherSite().map(Upstream::of).filter(site -> !site.connUrl().isEmpty());
    }

    /** Some of its members. */
    public static Upstream otherSite(String connUrl) {
        return new Upstream(OTHER_SITE, connUrl);
    }

    /** Whoever streams from there leads a standby cluster. */
    public boolean isOtherSite() {
        return member.equals(OTHER_SITE);
    }

    /** As the source of a copy or a rewind. */
    public Member asPrimary() {
        return Member.primary(member, connUrl);
    }
}
