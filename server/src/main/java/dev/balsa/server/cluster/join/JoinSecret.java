package dev.balsa.server.cluster.join;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.JoinSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The secret that members share. Only HMACs under it cross the network. Immutable. */
public final class JoinSecret {

  /** No secret: its proofs are empty. */
  public static final JoinSecret NONE = new JoinSecret(null);

  private static final String ALGORITHM = "HmacSHA256";
  private static final int MIN_BYTES = 16;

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

  private final SecretKeySpec key;

  private JoinSecret(SecretKeySpec key) {
    this.key = key;
  }

  /** Returns a secret with these bytes. */
  public static JoinSecret of(byte[] bytes) {
    return new JoinSecret(new SecretKeySpec(bytes, ALGORITHM));
  }

  /**
   * Reads the file that the settings name, without the white space around its content.
   *
   * @throws ConfigException if it cannot be read or is too short
   */
  public static JoinSecret of(BalsaConfig config) {
    String file = config.get(JoinSettings.SECRET_FILE);
    if (file.isEmpty()) {
      return NONE;
    }
    String content;
    try {
      content = Files.readString(Path.of(file), StandardCharsets.ISO_8859_1).strip();
    } catch (IOException e) {
      throw new ConfigException("--balsa-join-secret-file: " + FileErrors.say(e));
    }
    if (content.length() < MIN_BYTES) {
      throw new ConfigException(
          "--balsa-join-secret-file: %s must have at least %d bytes; create it with openssl rand -hex 32"
              .formatted(file, MIN_BYTES));
    }
    return of(content.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Whether there is a secret. */
  public boolean isSet() {
    return key != null;
  }

  /**
   * Returns the proof for a message.
   *
   * @param purpose keeps the proof for one kind of message from being used for another
   */
  public byte[] prove(String purpose, byte[] message) {
    if (key == null) {
      return new byte[0];
    }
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
    if (key == null) {
      return Proof.NOT_NEEDED;
    } else if (proof.length == 0) {
      return Proof.MISSING;
    }
    return MessageDigest.isEqual(prove(purpose, message), proof) ? Proof.VALID : Proof.WRONG;
  }
}
