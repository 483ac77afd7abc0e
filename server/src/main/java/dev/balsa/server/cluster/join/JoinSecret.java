package dev.balsa.server.cluster.join;

import dev.balsa.client.tls.SharedSecrets;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Proves the secret that members share by HMACs. Members with certificates of their own do not use
 * the secret's TLS. Thread-safe.
 */
public final class JoinSecret {

  /** No secret: its proofs are empty. */
  public static final JoinSecret NONE = new JoinSecret(List::of);

  private static final String ALGORITHM = "HmacSHA256";

  /** How a sender's proof compares with this member's secret. */
  public enum Proof {
    /** Both have the same secret. */
    VALID,
    /** This member has no secret. */
    NOT_NEEDED,
    /** Only this member has a secret. */
    MISSING,
    /** The secrets differ. */
    WRONG
  }

  /** The first one makes this member's proofs; a proof under any of them is valid. */
  private final Supplier<List<SecretKeySpec>> keys;

  private JoinSecret(Supplier<List<SecretKeySpec>> keys) {
    this.keys = keys;
  }

  /** Returns a secret with these bytes. */
  public static JoinSecret of(byte[] bytes) {
    List<SecretKeySpec> keys = List.of(new SecretKeySpec(bytes, ALGORITHM));
    return new JoinSecret(() -> keys);
  }

  /** Returns a secret that changes with its source. */
  public static JoinSecret following(Supplier<SharedSecrets> source) {
    return new JoinSecret(
        () -> source.get().all().stream().map(key -> new SecretKeySpec(key, ALGORITHM)).toList());
  }

  /** Whether there is a secret. */
  public boolean isSet() {
    return !keys.get().isEmpty();
  }

  /**
   * Returns the proof for a message.
   *
   * @param purpose keeps the proof for one kind of message from being used for another
   */
  public byte[] prove(String purpose, byte[] message) {
    return isSet() ? prove(keys.get().get(0), purpose, message) : new byte[0];
  }

  private static byte[] prove(SecretKeySpec key, String purpose, byte[] message) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      mac.update((purpose + "\n").getBytes(StandardCharsets.UTF_8));
      return mac.doFinal(message);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM must have " + ALGORITHM, e);
    }
  }

  /** Checks a sender's proof. */
  public Proof check(String purpose, byte[] message, byte[] proof) {
    if (!isSet()) {
      return Proof.NOT_NEEDED;
    } else if (proof.length == 0) {
      return Proof.MISSING;
    }
    return keys.get().stream()
            .anyMatch(key -> MessageDigest.isEqual(prove(key, purpose, message), proof))
        ? Proof.VALID
        : Proof.WRONG;
  }
}
