package dev.balsa.server.state.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;

/**
 * Hashes passwords with bcrypt, as etcd does. A hash intentionally takes tens of milliseconds, so
 * it must run on a background thread.
 */
public final class Passwords {

  /** Maximum size of a password; bcrypt ignores further bytes, so longer passwords are rejected. */
  public static final int MAX_BYTES = 72;

  /** The minimum bcrypt cost; each step doubles the work. */
  public static final int MIN_COST = 4;

  /** The maximum bcrypt cost. */
  public static final int MAX_COST = 31;

  private static final int LEGACY_COST = 10;
  static final int SALT_BYTES = 16;

  private Passwords() {}

  /** Whether a password is longer than bcrypt supports. */
  public static boolean isTooLong(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES;
  }

  /**
   * The hash as sent in requests: the Base64 encoding of bcrypt's text format.
   *
   * @param cost the bcrypt cost, as a power of two
   * @param salt of {@link #SALT_BYTES}
   */
  static String hash(String password, int cost, byte[] salt) {
    return Base64.getEncoder().encodeToString(bcrypt(password, cost, salt));
  }

  private static byte[] bcrypt(String password, int cost, byte[] salt) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    try {
      return BCrypt.with(
              BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
          .hash(cost, salt, bytes);
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  /** Whether a password matches a hash; false if the hash is malformed. */
  public static boolean matches(String password, ByteString hash) {
    if (hash.isEmpty()) {
      return false; // a user without a password
    }
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    try {
      return BCrypt.verifyer(
              BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
          .verify(bytes, hash.toByteArray())
          .verified;
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  /**
   * The hash to store for the password in a log entry; null if it is malformed.
   *
   * <p>Before 3.5, etcd logged passwords in plain text, and every member hashed them with its own
   * salt. Here the salt is derived from the entry, so that all members store the same hash.
   */
  static ByteString stored(String password, String hashed, long requestId) {
    if (!password.isEmpty() && hashed.isEmpty()) {
      return ByteString.copyFrom(bcrypt(password, LEGACY_COST, salt(password, requestId)));
    }
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode(hashed));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private static byte[] salt(String password, long requestId) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(Long.toString(requestId).getBytes(StandardCharsets.US_ASCII));
      digest.update(password.getBytes(StandardCharsets.UTF_8));
      return Arrays.copyOf(digest.digest(), SALT_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
