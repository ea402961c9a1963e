package io.matriarch.engine.plugin;

import java.util.ServiceConfigurationError;

/** Describes why a class of a plug-in could not be loaded, for error messages. */
final class LoadFailure {
    private LoadFailure() {}

    /**
     * Returns plain text for the common failures. For any other linkage error, such as a missing
     * method, the type of the error is the diagnosis, so it stays in the text.
     */
    static String describe(Error failure) {
        if (failure instanceof ServiceConfigurationError) {
            return failure.getMessage();
        }
        if (failure.getCause() instanceof ClassNotFoundException missing) {
            return "class " + missing.getMessage() + " not found";
        }
        return failure.toString();
    }
}
