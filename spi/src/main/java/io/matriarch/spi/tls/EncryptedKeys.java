package io.matriarch.spi.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.spec.InvalidKeySpecException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts private keys. An unsupported algorithm ends in {@link NoSuchAlgorithmException}. Object
 * identifiers are given as the hexadecimal content of their DER encoding.
 */
final class EncryptedKeys {
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final int TRADITIONAL_SALT_BYTES = 8;

    private static final Map<String, String> DERIVATIONS =
            Map.of(
                    "2a864886f70d0207", "PBKDF2WithHmacSHA1",
                    "2a864886f70d0208", "PBKDF2WithHmacSHA224",
                    "2a864886f70d0209", "PBKDF2WithHmacSHA256",
                    "2a864886f70d020a", "PBKDF2WithHmacSHA384",
                    "2a864886f70d020b", "PBKDF2WithHmacSHA512");

    private static final List<BlockCipher> CIPHERS =
            List.of(
                    new BlockCipher("AES-128-CBC", "608648016503040102", "AES", 16),
                    new BlockCipher("AES-192-CBC", "608648016503040116", "AES", 24),
                    new BlockCipher("AES-256-CBC", "60864801650304012a", "AES", 32),
                    new BlockCipher("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24));

    private record BlockCipher(String opensslName, String id, String algorithm, int keyBytes) {
        byte[] decrypt(byte[] key, byte[] iv, byte[] data) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    new SecretKeySpec(key, 0, keyBytes, algorithm),
                    new IvParameterSpec(iv));
            return cipher.doFinal(data);
        }
    }

    private EncryptedKeys() {}

    /**
     * Decrypts an EncryptedPrivateKeyInfo (RFC 5958). PBES2 (RFC 8018) is done here, because the
     * JDK lacks it with 3DES, which {@code openssl req} uses by default.
     */
    static byte[] pkcs8(Der info, String password) throws GeneralSecurityException {
        if (!info.child(0).child(0).hex().equals(PBES2)) {
            return olderScheme(info, password);
        }
        Der derivation = info.child(0).child(1).child(0);
        Der encryption = info.child(0).child(1).child(1);
        String id = encryption.child(0).hex();
        BlockCipher cipher = cipher(each -> each.id().equals(id));
        return cipher.decrypt(
                derive(derivation, password, cipher.keyBytes()),
                encryption.child(1).content(),
                info.child(1).content());
    }

    private static byte[] derive(Der derivation, String password, int bytes)
            throws GeneralSecurityException {
        if (!derivation.child(0).hex().equals(PBKDF2)) {
            throw new NoSuchAlgorithmException("the key derivation function is not PBKDF2");
        }
        Der parameters = derivation.child(1);
        String algorithm = "PBKDF2WithHmacSHA1";
        for (Der parameter : parameters.children()) {
            if (parameter.tag() == Der.SEQUENCE) {
                algorithm = DERIVATIONS.getOrDefault(parameter.child(0).hex(), "unknown");
            }
        }
        byte[] salt = parameters.child(0).content();
        int iterations = new BigInteger(1, parameters.child(1).content()).intValue();
        return SecretKeyFactory.getInstance(algorithm)
                .generateSecret(
                        new PBEKeySpec(password.toCharArray(), salt, iterations, bytes * Byte.SIZE))
                .getEncoded();
    }

    /** PBES1 and the schemes of PKCS#12. */
    private static byte[] olderScheme(Der info, String password) throws GeneralSecurityException {
        try {
            EncryptedPrivateKeyInfo parsed = new EncryptedPrivateKeyInfo(info.encoded());
            SecretKeyFactory keys = SecretKeyFactory.getInstance(parsed.getAlgName());
            Cipher cipher = Cipher.getInstance(parsed.getAlgName());
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    keys.generateSecret(new PBEKeySpec(password.toCharArray())),
                    parsed.getAlgParameters());
            return cipher.doFinal(parsed.getEncryptedData());
        } catch (IOException e) {
            throw new InvalidKeySpecException(e.getMessage(), e);
        }
    }

    /**
     * Decrypts OpenSSL's traditional format, in which the header {@code DEK-Info} has the cipher
     * and the IV. The key is derived as by {@code EVP_BytesToKey} with MD5 and one iteration.
     */
    static byte[] traditional(String cipherName, byte[] iv, byte[] data, String password)
            throws GeneralSecurityException {
        BlockCipher cipher = cipher(each -> each.opensslName().equalsIgnoreCase(cipherName));
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        int block = md5.getDigestLength();
        byte[] key = new byte[cipher.keyBytes() + block];
        byte[] previous = {};
        for (int filled = 0; filled < cipher.keyBytes(); filled += block) {
            md5.update(previous);
            md5.update(password.getBytes(StandardCharsets.UTF_8));
            previous = md5.digest(Arrays.copyOf(iv, TRADITIONAL_SALT_BYTES));
            System.arraycopy(previous, 0, key, filled, block);
        }
        return cipher.decrypt(key, iv, data);
    }

    private static BlockCipher cipher(Predicate<BlockCipher> wanted)
            throws NoSuchAlgorithmException {
        return CIPHERS.stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow(() -> new NoSuchAlgorithmException("the cipher is not AES or 3DES"));
    }
}
