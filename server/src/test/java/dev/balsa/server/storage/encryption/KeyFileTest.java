package dev.balsa.server.storage.encryption;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key file is understood as people save it; anything else is refused with its cause. */
class KeyFileTest {

  private static final byte[] KEY = key();

  @TempDir private Path temp;

  private static byte[] key() {
    byte[] key = new byte[32];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (i * 37 + 250);
    }
    return key;
  }

  @Test
  void allKeyFormatsYieldTheSameKey() throws IOException {
    String base64 = Base64.getEncoder().encodeToString(KEY);
    String hex = HexFormat.of().formatHex(KEY);
    List<String> typed =
        List.of(
            base64,
            base64 + "\n",
            base64 + "\r\n",
            "  " + base64 + " \n\n",
            "\ufeff" + base64,
            base64.replace("=", ""),
            Base64.getUrlEncoder().encodeToString(KEY),
            "# made in May\n" + base64 + "\n",
            hex,
            hex.toUpperCase(java.util.Locale.ROOT) + "\r\n",
            "0x" + hex,
            HexFormat.ofDelimiter(":").formatHex(KEY));
    for (String text : typed) {
      assertArrayEquals(KEY, parse(text, StandardCharsets.UTF_8), text);
    }
    assertArrayEquals(KEY, parse(base64 + "\r\n", StandardCharsets.UTF_16), "UTF-16");
    assertArrayEquals(
        KEY, parse("\ufeff" + base64 + "\r\n", StandardCharsets.UTF_16LE), "as Windows saves it");
    assertArrayEquals(KEY, KeyFile.parse(temp, KEY), "the bytes themselves");
  }

  private byte[] parse(String text, Charset charset) throws IOException {
    return KeyFile.parse(temp, text.getBytes(charset));
  }

  @Test
  void rejectsInvalidKeysWithTheCause() throws IOException {
    assertRefused("", "is empty");
    assertRefused(" \r\n", "is empty");
    assertRefused("correct horse battery", "neither base64 nor hexadecimal");
    assertRefused(Base64.getEncoder().encodeToString(new byte[16]), "has 128 bits, not 256");
    assertRefused("AAAA\nBBBB\n", "has 2 lines");
    assertRefused("\u0001\u0002", "2 bytes of binary data");
    assertRefused("x".repeat(20_000), "too long");
    Path missing = temp.resolve("missing");
    assertMessage(missing, "no such file");
    assertMessage(temp, "is a directory");
  }

  private void assertRefused(String text, String cause) throws IOException {
    Path file = Files.writeString(temp.resolve("key"), text);
    assertMessage(file, cause);
  }

  private static void assertMessage(Path file, String cause) {
    String message = assertThrows(KeyException.class, () -> KeyFile.read(file)).getMessage();
    assertTrue(message.contains(cause) && message.contains(file.toString()), message);
  }

  @Test
  void onlyTheSameKeyUnwrapsADataKey() throws IOException {
    KeyFile key = KeyFile.read(Files.write(temp.resolve("a"), KEY));
    byte[] changed = KEY.clone();
    changed[31]++;
    KeyFile other = KeyFile.read(Files.write(temp.resolve("b"), changed));
    byte[] wrapped = key.wrap(changed);
    assertArrayEquals(changed, key.unwrap(wrapped));
    assertThrows(KeyException.class, () -> other.unwrap(wrapped));
    assertEquals(-1, new String(wrapped, StandardCharsets.ISO_8859_1).indexOf(key.id()));
    assertTrue(!key.id().equals(other.id()) && !Arrays.equals(wrapped, other.wrap(changed)));
  }

  @Test
  @Needs(Program.OPENSSL)
  void aCommandWrapsAndUnwrapsDataKeys() throws IOException {
    Path script =
        Files.writeString(
            temp.resolve("kms.sh"),
            """
            case $2 in
              wrap) openssl enc -aes-256-cbc -pbkdf2 -pass "pass:$1" ;;
              unwrap) openssl enc -d -aes-256-cbc -pbkdf2 -pass "pass:$1" ;;
            esac
            """);
    KeyCommand command = new KeyCommand("sh '" + script + "' secret");
    byte[] wrapped = command.wrap(KEY);
    assertArrayEquals(KEY, command.unwrap(wrapped));
    KeyCommand wrong = new KeyCommand("sh '" + script + "' other");
    KeyException refused = assertThrows(KeyException.class, () -> wrong.unwrap(wrapped));
    assertTrue(refused.getMessage().startsWith("sh unwrap"), refused.getMessage());
    KeyException missing =
        assertThrows(KeyException.class, () -> new KeyCommand("/no/such/kms").wrap(KEY));
    assertTrue(missing.getMessage().contains("/no/such/kms"), missing.getMessage());
  }
}
