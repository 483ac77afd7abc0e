package dev.balsa.client.pem;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads text as an editor shows it. Editors and shells on Windows put a byte order mark first, and
 * some write UTF-16.
 */
public final class TextFiles {

  private TextFiles() {}

  /**
   * Returns the text of a file.
   *
   * @throws IOException if it cannot be read, or is not text
   */
  public static String read(Path file) throws IOException {
    return decode(Files.readAllBytes(file))
        .orElseThrow(() -> new IOException(file + " is not text: save it as UTF-8"));
  }

  /** Returns the text without its byte order mark; empty if the bytes are not text. */
  public static Optional<String> decode(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
    Charset charset =
        mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return Optional.of(text.startsWith("\ufeff") ? text.substring(1) : text)
          .filter(shown -> shown.indexOf('\0') < 0);
    } catch (CharacterCodingException notText) {
      return Optional.empty();
    }
  }
}
