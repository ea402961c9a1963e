package io.matriarch.packages;

import java.security.Provider;

/**
 * Adds the key store type {@code PEM}, so that the bundled Java runtime can use the operating
 * system's CA certificates as its default trust store. {@code dev/runtime} registers its name, and
 * the launchers select the file. It is declared as a service, so that Java finds it before it
 * initializes Bouncy Castle, which comes later on the class path.
 */
public final class PemProvider extends Provider {
    private static final long serialVersionUID = 1;

    /** Called by the Java runtime. */
    public PemProvider() {
        super("MatriarchPem", "1", "Reads CA certificates from a PEM file");
        putService(
                new Service(this, "KeyStore", "PEM", PemKeyStore.class.getName(), null, null) {
                    @Override
                    public Object newInstance(Object parameter) {
                        return new PemKeyStore();
                    }
                });
    }
}
