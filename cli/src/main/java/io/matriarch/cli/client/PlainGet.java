package io.matriarch.cli.client;

import io.matriarch.engine.rest.RestClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A question without TLS. The client that all other requests take reads every known certificate
 * authority before it sends its first byte, which is most of the time that a listing needs.
 */
final class PlainGet {
    private PlainGet() {}

    /**
     * @param url its path is replaced
     * @param limit of the connection and of each part of the answer
     */
    static ApiAnswer send(String url, String path, Duration limit) throws ApiException {
        HttpURLConnection connection = null;
        try {
            connection =
                    (HttpURLConnection) new URL(new URL(url), path).openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout((int) limit.toMillis());
            connection.setReadTimeout((int) limit.toMillis());
            connection.setRequestProperty("Connection", "close");
            int status = connection.getResponseCode();
            try (InputStream body =
                    status < HttpURLConnection.HTTP_BAD_REQUEST
                            ? connection.getInputStream()
                            : connection.getErrorStream()) {
                int most = RestClient.MAX_RESPONSE_BYTES;
                byte[] bytes = body == null ? new byte[0] : body.readNBytes(most + 1);
                if (bytes.length > most) {
                    throw new IOException(
                            "the response exceeds the limit of " + (most >> 20) + " MB");
                }
                return new ApiAnswer(status, new String(bytes, StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new ApiException(url + " is not reachable: " + e.getMessage(), true, e);
        } finally {
            if (connection != null) {
                connection.disconnect();
            }
        }
    }
}
