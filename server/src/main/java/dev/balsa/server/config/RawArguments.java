package dev.balsa.server.config;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The exact bytes of a program's arguments. The JVM replaces invalid UTF-8, so that different
 * arguments can become equal. This class keeps each invalid byte as an unpaired surrogate, U+DC80
 * to U+DCFF, which never occurs in valid text.
 */
public final class RawArguments {

  private static final char REPLACED = '\ufffd';
  private static final char ESCAPE = '\udc00';
  private static final int ASCII_LIMIT = 0x80;

  private RawArguments() {}

  /**
   * Returns the arguments as typed.
   *
   * @param decoded the arguments of {@code main}
   */
  public static String[] of(String... decoded) {
    // The Windows launchers pass the command line in a variable, because java.exe would change it.
    String variable = System.getProperty("balsa.arguments.variable");
    if (variable != null && decoded.length == 0) {
      return WindowsCommandLine.split(System.getenv().getOrDefault(variable, ""))
          .toArray(String[]::new);
    }
    return List.of(decoded).stream().allMatch(word -> word.indexOf(REPLACED) < 0)
        ? decoded
        : of(Path.of("/proc/self/cmdline"), decoded);
  }

  static String[] of(Path line, String... decoded) {
    byte[] all;
    try {
      all = Files.readAllBytes(line);
    } catch (IOException e) {
      return decoded; // not Linux, where the original bytes are not available
    }
    List<String> words = new ArrayList<>();
    int begin = 0;
    for (int i = 0; i < all.length; i++) {
      if (all[i] == 0) {
        words.add(text(ByteBuffer.wrap(all, begin, i - begin)));
        begin = i + 1;
      }
    }
    return words.size() < decoded.length
        ? decoded
        : words.subList(words.size() - decoded.length, words.size()).toArray(String[]::new);
  }

  /** Returns the argument that consists of these bytes. */
  public static String text(ByteBuffer bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    CharBuffer text = CharBuffer.allocate(bytes.remaining());
    for (CoderResult end = decoder.decode(bytes, text, true);
        end.isError();
        end = decoder.decode(bytes, text, true)) {
      for (int i = 0; i < end.length(); i++) {
        text.put((char) (ESCAPE + (bytes.get() & 0xff)));
      }
    }
    return text.flip().toString();
  }

  /** Returns the bytes of an argument. */
  public static byte[] bytes(String argument) {
    if (isText(argument)) {
      return argument.getBytes(StandardCharsets.UTF_8);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    argument
        .codePoints()
        .forEach(
            c -> {
              if (isEscape(c)) {
                bytes.write(c - ESCAPE);
              } else {
                bytes.writeBytes(Character.toString(c).getBytes(StandardCharsets.UTF_8));
              }
            });
    return bytes.toByteArray();
  }

  /** Whether an argument is valid UTF-8. */
  public static boolean isText(String word) {
    return word.codePoints().noneMatch(RawArguments::isEscape);
  }

  private static boolean isEscape(int c) {
    return c >= ESCAPE + ASCII_LIMIT && c <= ESCAPE + 0xff;
  }
}
