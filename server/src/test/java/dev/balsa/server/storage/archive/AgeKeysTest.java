package dev.balsa.server.storage.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which keys encrypt and decrypt backups, and the messages for invalid ones. */
class AgeKeysTest {

  private static final byte[] PLAIN = {1, 2, 3};

  @TempDir private Path directory;

  private static KeyPair pair() throws GeneralSecurityException {
    return new X25519KeyPairGenerator().generateKeyPair();
  }

  private Identities identities(KeyPair pair) throws IOException {
    Path file = directory.resolve("key.txt");
    Files.write(file, pair.getPrivate().getEncoded());
    return Identities.read(file);
  }

  private static String refusal(String setting) {
    return assertThrows(IOException.class, () -> Recipients.parse(setting)).getMessage();
  }

  @Test
  void reportsAWrongKey() throws Exception {
    KeyPair right = pair();
    byte[] sealed =
        Recipients.parse(new String(right.getPublic().getEncoded(), US_ASCII)).seal(PLAIN);
    assertArrayEquals(PLAIN, identities(right).open(sealed));
    Identities wrong = identities(pair());
    String reason = assertThrows(IOException.class, () -> wrong.open(sealed)).getMessage();
    assertTrue(reason.contains("encrypted to a different key"), reason);
  }

  @Test
  void reportsUnsupportedKeyTypes() throws Exception {
    String postQuantum = refusal("age1pq1" + "q".repeat(1_952));
    assertTrue(postQuantum.contains("post-quantum age key"), postQuantum);
    assertTrue(postQuantum.length() < 250, postQuantum);
    assertTrue(refusal("age1yubikey1qwerty").contains("age plugin keys"));
    Path file = directory.resolve("private.txt");
    Files.writeString(file, "AGE-SECRET-KEY-PQ-1SECRET");
    String secret = refusal(file.toString());
    assertTrue(secret.contains("contains a private key"), secret);
    assertFalse(secret.contains("1SECRET"), secret);
    String identity = assertThrows(IOException.class, () -> Identities.read(file)).getMessage();
    assertTrue(identity.contains("age-keygen -pq are not supported"), identity);
  }
}
