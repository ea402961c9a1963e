package io.matriarch.engine.simulation;

import io.matriarch.engine.decide.loop.HaState;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** I25: one daemon changes its state and that of its lease only as ARCHITECTURE.md lists it. */
final class TransitionCheck implements BiConsumer<Enum<?>, Enum<?>> {
    private static final String ANY = "Any";
    private static final Map<String, Set<String>> NEXT = readTables();

    private final World world;
    private final String member;

    /** Empty at the start, and after the member could not see the DCS. */
    private Optional<HaState> last = Optional.empty();

    TransitionCheck(World world, String member) {
        this.world = world;
        this.member = member;
    }

    @Override
    public void accept(Enum<?> from, Enum<?> to) {
        if (!(to instanceof HaState state)) {
            check(from, to);
        } else if (state == HaState.WITHOUT_DCS) {
            last = Optional.empty();
        } else if (state != HaState.BUSY && state != HaState.UNRESPONSIVE) {
            last.filter(before -> before != state).ifPresent(before -> check(before, state));
            last = Optional.of(state);
        }
    }

    private void check(Enum<?> from, Enum<?> to) {
        if (!NEXT.get(ANY).contains(to.name())
                && !NEXT.getOrDefault(from.name(), Set.of()).contains(to.name())) {
            world.violated("I25", member + " went from " + from + " to " + to);
        }
    }

    /** The first and the last cell of each row, in the tables that have the next states. */
    private static Map<String, Set<String>> readTables() {
        Map<String, Set<String>> next = new HashMap<>();
        boolean inTable = false;
        try (InputStream page = TransitionCheck.class.getResourceAsStream("/ARCHITECTURE.md")) {
            for (String line :
                    new String(page.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                inTable = line.endsWith("| Next states |") || inTable && line.startsWith("|");
                if (inTable) {
                    String[] cells = line.replace("`", "").split("\\|");
                    String[] states = cells[cells.length - 1].strip().split(", ");
                    next.put(cells[1].strip(), Set.copyOf(Arrays.asList(states)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Map.copyOf(next);
    }
}
