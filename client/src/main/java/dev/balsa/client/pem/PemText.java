package dev.balsa.client.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The blocks of a PEM file and the text around them. That text may be comments, so a parser skips
 * it, and with it every block that is damaged. This class tells the two apart.
 *
 * @param gaps the text before each block, and after the last
 */
record PemText(List<PemBlock> blocks, List<String> gaps) {

  /** A boundary, DER in Base64, binary data, or the first bytes of DER. */
  private static final Pattern DATA =
      Pattern.compile(
          "--\\s?(BEGIN|END)\\b|MI[A-Za-z0-9+/]{58}|[\\x00-\\x08\\x0e-\\x19]|0[\\x81-\\x84]");

  /** What is not UTF-16 in such a file: PEM, or the identifier of a name's attribute in DER. */
  private static final Pattern NARROW = Pattern.compile("-----(BEGIN|END)|\\x06\\x03U\\x04");

  private static final Pattern RANDOM = Pattern.compile("[^\\x00-\\xff]{16}");
  private static final Pattern COMMENT = Pattern.compile("(?dm)^[ \\t]*#[^\\x00-\\x08\\n]*$");

  static PemText of(byte[] content) {
    String text = PemBlock.decoded(content);
    List<PemBlock> blocks = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    int end = 0;
    for (Matcher block = PemBlock.BLOCK.matcher(text); block.find(); ) {
      try {
        blocks.add(new PemBlock(block.group(1), Base64.getMimeDecoder().decode(block.group(2))));
      } catch (IllegalArgumentException notBase64) {
        continue; // it becomes part of the next gap
      }
      gaps.add(text.substring(end, block.start()));
      end = block.end();
    }
    String last = text.substring(end);
    if (text.length() != content.length) {
      // What was appended in another encoding has been decoded to random letters; it counts as
      // binary data.
      String raw = new String(content, ISO_8859_1);
      boolean mixed =
          content.length % 2 != 0 || NARROW.matcher(raw).find() || RANDOM.matcher(last).find();
      last += mixed ? "\n\0" : "";
    }
    gaps.add(last);
    return new PemText(List.copyOf(blocks), List.copyOf(gaps));
  }

  /** Whether a gap has anything that looks like a certificate, key or list, or a piece of one. */
  static boolean hasData(String gap) {
    return DATA.matcher(gap).find();
  }

  /** Whether there is such data outside of the blocks that is not commented out. */
  boolean hasStrayData() {
    return gaps.stream().anyMatch(gap -> hasData(COMMENT.matcher(gap).replaceAll("")));
  }
}
