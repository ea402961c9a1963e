package io.matriarch.spi.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Believes one server: its certificate must come from an authority and name the host. For hosts
 * that the JDK refuses to compare, such as {@code db_one}, and for servers that are called by their
 * address while their certificate has the name. Any thread may call.
 */
public final class NamedServer extends X509ExtendedTrustManager {
    private static final int DNS_NAME = 2;

    private final X509TrustManager authorities;
    private final String host;

    /**
     * @param authorities verifies the chain
     * @param host the name that the certificate must have; its case does not matter
     */
    public NamedServer(X509TrustManager authorities, String host) {
        this.authorities = Objects.requireNonNull(authorities, "authorities");
        this.host = plain(host);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        authorities.checkServerTrusted(chain, type);
        if (!names(chain[0])) {
            throw new CertificateException("the certificate does not name the host " + host);
        }
    }

    /** A star stands for the first label. */
    private boolean names(X509Certificate certificate) throws CertificateParsingException {
        int dot = host.indexOf('.');
        String any = dot > 0 ? "*" + host.substring(dot) : host;
        if (certificate.getSubjectAlternativeNames() == null) {
            return false;
        }
        for (List<?> name : certificate.getSubjectAlternativeNames()) {
            String issued = name.get(0).equals(DNS_NAME) ? plain(name.get(1).toString()) : "";
            if (issued.equals(host) || issued.equals(any)) {
                return true;
            }
        }
        return false;
    }

    private static String plain(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw new CertificateException(
                "cannot verify a client certificate: this trust manager verifies only servers");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
