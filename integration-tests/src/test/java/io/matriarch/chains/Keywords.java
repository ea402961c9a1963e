package io.matriarch.chains;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The spelling of enum constants in the text of a chain, such as {@code power-loss}. */
final class Keywords {
    private Keywords() {}

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static <T extends Enum<T>> T parse(Class<T> type, String keyword) {
        T[] constants = type.getEnumConstants();
        List<String> known = Stream.of(constants).map(Keywords::of).toList();
        if (!known.contains(keyword)) {
            throw new IllegalArgumentException(
                    "unknown keyword \"%s\"; use one of %s"
                            .formatted(keyword, String.join(", ", known)));
        }
        return constants[known.indexOf(keyword)];
    }
}
