package dev.balsa.client.pem;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A block of a PEM file. Never compared.
 *
 * @param label the text after {@code BEGIN}
 * @param content never modified after construction
 */
@SuppressWarnings("ArrayRecordComponent")
public record PemBlock(String label, byte[] content) {

  static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]*)-----END \\1-----");

  /**
   * Returns all blocks in order, ignoring text outside of them.
   *
   * @throws IllegalArgumentException if the content of a block is not Base64
   */
  public static List<PemBlock> of(byte[] text) {
    List<PemBlock> blocks = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(decoded(text));
    while (matcher.find()) {
      blocks.add(new PemBlock(matcher.group(1), Base64.getMimeDecoder().decode(matcher.group(2))));
    }
    return blocks;
  }

  /** Decodes the text. Some Windows shells write files in UTF-16, with a byte order mark. */
  static String decoded(byte[] text) {
    int mark = text.length < 2 ? 0 : (text[0] & 0xff) << 8 | (text[1] & 0xff);
    boolean wide = mark == 0xfeff || mark == 0xfffe;
    return new String(text, wide ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1);
  }

  /** Omits the content, which may be secret. */
  @Override
  public String toString() {
    return "PemBlock[" + label + "]";
  }
}
