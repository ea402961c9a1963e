package io.matriarch.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.engine.config.Credentials;
import io.matriarch.postgres.sql.Sql;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Stores a password as a SCRAM secret (RFC 5802) with one iteration. With the usual 4096, logins
 * take a large part of a test's CPU time. Only PostgreSQL 16 and later have a setting for this.
 */
final class FastScram {
    private static final String SALT = "salt";
    private static final String HMAC = "HmacSHA256";

    private FastScram() {}

    /** The statement for a role whose password is ASCII. */
    static String alterRole(Credentials role) throws GeneralSecurityException {
        byte[] salted = hmac(role.password().orElseThrow().getBytes(UTF_8), SALT + "\0\0\0\1");
        byte[] storedKey = MessageDigest.getInstance("SHA-256").digest(hmac(salted, "Client Key"));
        Base64.Encoder base64 = Base64.getEncoder();
        return "ALTER ROLE %s PASSWORD 'SCRAM-SHA-256$1:%s$%s:%s';"
                .formatted(
                        Sql.identifier(role.username().orElseThrow()),
                        base64.encodeToString(SALT.getBytes(UTF_8)),
                        base64.encodeToString(storedKey),
                        base64.encodeToString(hmac(salted, "Server Key")));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(HMAC);
        mac.init(new SecretKeySpec(key, HMAC));
        return mac.doFinal(text.getBytes(UTF_8));
    }
}
