package io.matriarch.engine.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/**
 * Trusts a server whose certificate is from one of the CAs, even after that certificate has
 * expired. An expiry must not cut the members off from each other.
 */
record IssuerCheck(X509TrustManager authorities) implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        try {
            authorities.checkServerTrusted(chain, type);
        } catch (CertificateException e) {
            checkAtExpiry(chain);
        }
    }

    private void checkAtExpiry(X509Certificate[] chain) throws CertificateException {
        Date firstExpiry =
                Stream.of(chain)
                        .map(X509Certificate::getNotAfter)
                        .min(Date::compareTo)
                        .orElseThrow();
        Set<TrustAnchor> anchors =
                Stream.of(getAcceptedIssuers())
                        .map(authority -> new TrustAnchor(authority, null))
                        .collect(Collectors.toSet());
        X509CertSelector server = new X509CertSelector();
        server.setCertificate(chain[0]);
        try {
            PKIXBuilderParameters path = new PKIXBuilderParameters(anchors, server);
            path.setRevocationEnabled(false);
            path.setDate(firstExpiry);
            path.addCertStore(
                    CertStore.getInstance(
                            "Collection", new CollectionCertStoreParameters(List.of(chain))));
            CertPathBuilder.getInstance("PKIX").build(path);
        } catch (GeneralSecurityException e) {
            throw new CertificateException("the certificate is not from a trusted CA", e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        authorities.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
