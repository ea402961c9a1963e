package io.matriarch.cli.generate;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Where a program takes clients.
 *
 * @param writes leads to the primary
 * @param reads leads to standbys, where the program has a port for that
 */
public record RoutingPorts(int writes, int reads) {
    private static final int LAST = 65535;

    /** {@code PORT}, whose successor is for readers, or {@code PORT,PORT}. */
    public static final class Word implements ITypeConverter<RoutingPorts> {
        @Override
        public RoutingPorts convert(String text) {
            String[] words = text.split(",", -1);
            int first = number(words[0]);
            int second = words.length == 1 ? first + 1 : number(words[1]);
            if (words.length > 2 || !isPort(first) || !isPort(second) || first == second) {
                throw wrong(text);
            }
            return new RoutingPorts(first, second);
        }

        /** 0 for anything else than a number. */
        private static int number(String word) {
            return word.matches("\\d{1,5}") ? Integer.parseInt(word) : 0;
        }

        private static boolean isPort(int number) {
            return number > 0 && number <= LAST;
        }

        private static TypeConversionException wrong(String text) {
            return new TypeConversionException(
                    "'" + text + "' is not a port, or two different ports separated by a comma.");
        }
    }
}
