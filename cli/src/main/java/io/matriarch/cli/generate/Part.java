package io.matriarch.cli.generate;

import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** What {@code generate} can write for one program. */
public enum Part {
    CONFIG("rw-r--r--"),
    CALLBACK("rwxr-xr-x"),
    ACCOUNTS("rw-------"),
    SECRETS("rw-------");

    private final String mode;

    Part(String mode) {
        this.mode = mode;
    }

    /** Of a new file. */
    public String mode() {
        return mode;
    }

    public boolean hasPassword() {
        return this == ACCOUNTS || this == SECRETS;
    }

    /** The values of {@code --part}. */
    public static final class Word implements ITypeConverter<Part> {
        @Override
        public Part convert(String text) {
            for (Part part : values()) {
                if (part.name().toLowerCase(Locale.ROOT).equals(text)) {
                    return part;
                }
            }
            throw new TypeConversionException(
                    "'" + text + "' is not one of 'config', 'callback', 'accounts', 'secrets'.");
        }
    }
}
