package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RawArgumentsTest {

  private static final String REPLACED = "\ufffd";

  @TempDir private Path directory;

  @Test
  void preservesEveryByteOfAnArgument() throws IOException {
    byte[] all = new byte[255];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) (i + 1);
    }
    byte[] line = new byte[all.length + "java\0main\0\0".length() + 1];
    System.arraycopy("java\0main\0\0".getBytes(StandardCharsets.US_ASCII), 0, line, 0, 11);
    System.arraycopy(all, 0, line, 11, all.length);
    String[] input = RawArguments.of(Files.write(directory.resolve("line"), line), "", REPLACED);
    assertEquals("", input[0]);
    assertFalse(RawArguments.isText(input[1]));
    assertArrayEquals(all, RawArguments.bytes(input[1]));
  }

  @Test
  void leavesValidTextUnchanged() throws IOException {
    String text = "d\u00e4t\u00e4 \ud83d\ude00 " + REPLACED;
    Path line = Files.writeString(directory.resolve("line"), "java\0" + text + "\0");
    assertEquals(text, RawArguments.of(line, REPLACED)[0]);
    assertTrue(RawArguments.isText(text));
    assertArrayEquals(text.getBytes(StandardCharsets.UTF_8), RawArguments.bytes(text));
  }
}
