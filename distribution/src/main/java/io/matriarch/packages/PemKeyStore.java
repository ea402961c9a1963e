package io.matriarch.packages;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.Key;
import java.security.KeyStoreException;
import java.security.KeyStoreSpi;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A trust store that is read from a PEM file of CA certificates, the format in which Linux
 * distributions keep theirs. It holds no private keys and cannot be saved. As {@link KeyStoreSpi}
 * specifies, null means that there is no such entry.
 */
final class PemKeyStore extends KeyStoreSpi {
    private final Map<String, Certificate> certificates = new LinkedHashMap<>();

    @Override
    public void engineLoad(InputStream pem, char[] password) throws CertificateException {
        certificates.clear();
        if (pem != null) {
            // Java passes an unbuffered stream, and its parser reads one byte at a time.
            InputStream buffered = new BufferedInputStream(pem);
            for (Certificate ca :
                    CertificateFactory.getInstance("X.509").generateCertificates(buffered)) {
                certificates.put("system-" + certificates.size(), ca);
            }
        }
    }

    @Override
    public void engineStore(OutputStream out, char[] password) throws IOException {
        throw new IOException("cannot save a PEM trust store");
    }

    @Override
    public Enumeration<String> engineAliases() {
        return Collections.enumeration(certificates.keySet());
    }

    @Override
    public int engineSize() {
        return certificates.size();
    }

    @Override
    public boolean engineContainsAlias(String alias) {
        return certificates.containsKey(alias);
    }

    @Override
    public boolean engineIsCertificateEntry(String alias) {
        return certificates.containsKey(alias);
    }

    @Override
    public Certificate engineGetCertificate(String alias) {
        return certificates.get(alias);
    }

    @Override
    public String engineGetCertificateAlias(Certificate certificate) {
        return certificates.keySet().stream()
                .filter(alias -> certificates.get(alias).equals(certificate))
                .findFirst()
                .orElse(null);
    }

    /** A PEM file does not record when a certificate was added. */
    @Override
    public Date engineGetCreationDate(String alias) {
        return certificates.containsKey(alias) ? new Date(0) : null;
    }

    /** Some libraries add a CA to their copy of the default trust store. */
    @Override
    public void engineSetCertificateEntry(String alias, Certificate certificate) {
        certificates.put(alias, certificate);
    }

    @Override
    public void engineDeleteEntry(String alias) {
        certificates.remove(alias);
    }

    @Override
    public boolean engineIsKeyEntry(String alias) {
        return false;
    }

    @Override
    public Key engineGetKey(String alias, char[] password) {
        return null;
    }

    @Override
    public Certificate[] engineGetCertificateChain(String alias) {
        return null;
    }

    @Override
    public void engineSetKeyEntry(String alias, Key key, char[] password, Certificate[] chain)
            throws KeyStoreException {
        throw new KeyStoreException("cannot add a private key to a PEM trust store");
    }

    @Override
    public void engineSetKeyEntry(String alias, byte[] key, Certificate[] chain)
            throws KeyStoreException {
        throw new KeyStoreException("cannot add a private key to a PEM trust store");
    }
}
