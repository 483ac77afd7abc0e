package dev.balsa.server.storage.encryption;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** HMAC-SHA-256, with which keys are derived from keys. */
final class Hmac {

  private static final String NAME = "HmacSHA256";

  private Hmac() {}

  /** HMAC-SHA-256 of a text. */
  static byte[] of(byte[] key, byte[] text) {
    try {
      Mac mac = Mac.getInstance(NAME);
      mac.init(new SecretKeySpec(key, NAME));
      return mac.doFinal(text);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HMAC-SHA-256 is not available in this JVM", e);
    }
  }

  /** HKDF-Expand of RFC 5869 for 32 bytes: {@code HMAC(key, purpose | 0x01)}. */
  static byte[] expand(byte[] key, byte[]... purpose) {
    int length = 1;
    for (byte[] part : purpose) {
      length += part.length;
    }
    byte[] info = new byte[length];
    int at = 0;
    for (byte[] part : purpose) {
      System.arraycopy(part, 0, info, at, part.length);
      at += part.length;
    }
    info[at] = 1;
    return of(key, info);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
