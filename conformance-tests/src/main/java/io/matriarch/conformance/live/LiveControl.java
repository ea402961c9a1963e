package io.matriarch.conformance.live;

import io.matriarch.conformance.Link;
import io.matriarch.conformance.StoreControl;
import io.matriarch.conformance.StoreControl.Ability;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.util.Optional;
import java.util.Set;

/**
 * Somebody else's store: only the way to it can be spoiled.
 *
 * @param section of the store, to which the plug-in can be led through proxies
 */
record LiveControl(DcsProvider provider, Section section, Set<Ability> abilities)
        implements StoreControl {
    /** Nothing can be done unless the plug-in can be led through proxies. */
    static StoreControl of(DcsProvider provider, Section section) {
        Optional<Link> trial = Link.through(provider, section);
        trial.ifPresent(Link::close);
        return new LiveControl(
                provider, section, trial.isPresent() ? Set.of(Ability.LINK) : Set.of());
    }

    @Override
    public String whyNot(Ability missing) {
        return missing == Ability.LINK
                ? "the plug-in cannot route its connections through proxies with this configuration"
                : "the test needs control of the DCS's servers, which this command does not have";
    }

    @Override
    public Link link() {
        return Link.through(provider, section).orElseThrow();
    }
}
