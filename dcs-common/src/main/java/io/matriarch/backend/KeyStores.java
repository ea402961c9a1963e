package io.matriarch.backend;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Certificates and keys in the forms that the JDK's TLS takes. All of it lives in memory only. */
public final class KeyStores {
    /**
     * PKCS12 would stretch each password, which takes up to seconds of CPU for one connection. The
     * passwords here are empty or random, so that adds no protection.
     */
    public static final String TYPE = "JKS";

    private KeyStores() {}

    public static KeyStore empty() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(TYPE);
        store.load(null, new char[0]);
        return store;
    }

    public static KeyStore ofAuthorities(List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        KeyStore store = empty();
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("ca" + store.size(), authority);
        }
        return store;
    }

    /** The key is sealed with the password, which may be empty. */
    public static KeyStore ofKey(PrivateKey key, List<X509Certificate> chain, String password)
            throws IOException, GeneralSecurityException {
        KeyStore store = empty();
        store.setKeyEntry(
                "own", key, password.toCharArray(), chain.toArray(X509Certificate[]::new));
        return store;
    }

    /** Trusts these authorities alone; if there are none, those that the JDK knows. */
    public static X509ExtendedTrustManager trust(List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(authorities.isEmpty() ? null : ofAuthorities(authorities));
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /** Shows the key of a store whose password is empty, or none if it has none. */
    public static X509ExtendedKeyManager identity(KeyStore own) throws GeneralSecurityException {
        KeyManagerFactory factory =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(own, new char[0]);
        return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
    }

    public static SSLContext context(KeyManager identity, TrustManager trust)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {identity}, new TrustManager[] {trust}, null);
        return context;
    }
}
