package io.matriarch.engine.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.engine.codec.Json;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs the messages of one WAL offer with HMAC-SHA256. The key is the replication password, whose
 * holder may read all WAL anyway. Operators and other clusters can have the credentials of the REST
 * API, so those do not prove membership.
 */
final class MembershipProof {
    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;
    private final String scope;
    private final String nonce;

    /**
     * @param nonce the random value of the offer
     */
    MembershipProof(String password, String scope, String nonce) {
        this.key = new SecretKeySpec(password.getBytes(UTF_8), ALGORITHM);
        this.scope = scope;
        this.nonce = nonce;
    }

    String nonce() {
        return nonce;
    }

    /**
     * @param fields the kind of the message, and its values
     */
    String sign(List<Object> fields, byte[] data) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            // A JSON array has a definite end, so different messages never have the same input.
            mac.update(Json.compact(List.of(scope, nonce, fields)).getBytes(UTF_8));
            return HexFormat.of().formatHex(mac.doFinal(data));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform must have " + ALGORITHM, e);
        }
    }

    boolean verifies(Optional<String> proof, List<Object> fields, byte[] data) {
        return MessageDigest.isEqual(
                sign(fields, data).getBytes(UTF_8), proof.orElse("").getBytes(UTF_8));
    }
}
