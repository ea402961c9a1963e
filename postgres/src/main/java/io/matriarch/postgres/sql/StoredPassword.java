package io.matriarch.postgres.sql;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.text.Normalizer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Compares a password with what the server keeps of one: {@code pg_authid.rolpassword}. */
public final class StoredPassword {
    /** Rounds, salt, and the key that proves the client. */
    private static final Pattern SCRAM =
            Pattern.compile("SCRAM-SHA-256\\$(\\d+):([^$]+)\\$([^:]+):.*");

    private static final String HMAC = "HmacSHA256";
    private static final int KEY_BITS = 256;

    private StoredPassword() {}

    public static boolean matches(String stored, String user, String password) {
        Matcher scram = SCRAM.matcher(stored);
        try {
            if (!scram.matches()) {
                byte[] hash =
                        MessageDigest.getInstance("MD5")
                                .digest((password + user).getBytes(StandardCharsets.UTF_8));
                return stored.equals("md5" + HexFormat.of().formatHex(hash));
            }
            int rounds = Integer.parseInt(scram.group(1));
            byte[] salt = Base64.getDecoder().decode(scram.group(2));
            // The server normalises a password if it can, and takes it as it is if not.
            for (String text :
                    Stream.of(password, Normalizer.normalize(password, Normalizer.Form.NFKC))
                            .distinct()
                            .toList()) {
                if (scram.group(3).equals(storedKey(text, salt, rounds))) {
                    return true;
                }
            }
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "the Java runtime lacks a standard cryptographic algorithm", e);
        }
    }

    private static String storedKey(String password, byte[] salt, int rounds)
            throws GeneralSecurityException {
        byte[] salted =
                SecretKeyFactory.getInstance("PBKDF2With" + HMAC)
                        .generateSecret(
                                new PBEKeySpec(password.toCharArray(), salt, rounds, KEY_BITS))
                        .getEncoded();
        Mac mac = Mac.getInstance(HMAC);
        mac.init(new SecretKeySpec(salted, HMAC));
        byte[] clientKey = mac.doFinal("Client Key".getBytes(StandardCharsets.US_ASCII));
        return Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("SHA-256").digest(clientKey));
    }
}
