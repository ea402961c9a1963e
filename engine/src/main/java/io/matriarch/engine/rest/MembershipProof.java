package io.matriarch.engine.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.engine.codec.Json;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs the requests of one WAL offer, and encrypts its WAL. The secret is the replication
 * password, whose holder may read all WAL anyway. Operators and other clusters can have the
 * credentials of the REST API, so those do not prove membership.
 */
final class MembershipProof {
    private static final String ALGORITHM = "HmacSHA256";

    /** Without the optimizing JIT compiler, this is faster than an HMAC of the WAL. */
    private static final String CIPHER = "ChaCha20-Poly1305";

    private static final int IV_BYTES = 12;
    private static final SecureRandom RANDOM = new SecureRandom();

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
     * @param fields the kind of the request, and its values
     */
    String sign(List<Object> fields) {
        return HexFormat.of().formatHex(mac("proof", fields));
    }

    boolean verifies(String proof, List<Object> fields) {
        return MessageDigest.isEqual(sign(fields).getBytes(UTF_8), proof.getBytes(UTF_8));
    }

    /** The response to a request, which only a member can read or forge. */
    byte[] encrypt(List<Object> request, byte[] data) {
        byte[] iv = new byte[IV_BYTES];
        RANDOM.nextBytes(iv);
        try {
            Cipher cipher = cipher(Cipher.ENCRYPT_MODE, request, iv);
            byte[] message = Arrays.copyOf(iv, IV_BYTES + cipher.getOutputSize(data.length));
            cipher.doFinal(data, 0, data.length, message, IV_BYTES);
            return message;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("could not encrypt with " + CIPHER, e);
        }
    }

    /** Fails unless the message is a member's response to this request. */
    byte[] decrypt(List<Object> request, byte[] message) throws GeneralSecurityException {
        if (message.length < IV_BYTES) {
            throw new GeneralSecurityException("the message is too short");
        }
        return cipher(Cipher.DECRYPT_MODE, request, Arrays.copyOf(message, IV_BYTES))
                .doFinal(message, IV_BYTES, message.length - IV_BYTES);
    }

    private Cipher cipher(int mode, List<Object> request, byte[] iv)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(CIPHER);
        cipher.init(
                mode, new SecretKeySpec(mac("key", request), "ChaCha20"), new IvParameterSpec(iv));
        return cipher;
    }

    /** The purpose keeps a proof, which is sent, different from a key, which is not. */
    private byte[] mac(String purpose, List<Object> fields) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(
                    Json.compact(List.of(purpose, scope, nonce, fields)).getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform must have " + ALGORITHM, e);
        }
    }
}
