package dev.balsa.client.pem;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** PEM blocks in files as editors and shells save them. */
class PemBlockTest {

  private static final String TEXT =
      """
      Certificate of the shop
      -----BEGIN CERTIFICATE-----
      YmFs
      c2E=
      -----END CERTIFICATE-----
      """;

  private static void isFoundIn(String text, Charset encoding) {
    List<PemBlock> found = PemBlock.of(text.getBytes(encoding));
    assertEquals(1, found.size(), encoding + " " + text);
    assertEquals("CERTIFICATE", found.get(0).label());
    assertArrayEquals("balsa".getBytes(StandardCharsets.US_ASCII), found.get(0).content());
  }

  @Test
  void readsEveryEncodingWithAByteOrderMark() {
    isFoundIn(TEXT, StandardCharsets.US_ASCII);
    isFoundIn("\ufeff" + TEXT, StandardCharsets.UTF_8);
    isFoundIn("\ufeff" + TEXT, StandardCharsets.UTF_16LE);
    isFoundIn("\ufeff" + TEXT, StandardCharsets.UTF_16BE);
  }

  @Test
  void readsEveryLineEnding() {
    isFoundIn(TEXT.replace("\n", "\r\n"), StandardCharsets.US_ASCII);
    isFoundIn(TEXT.replace("\n", "\r"), StandardCharsets.US_ASCII);
  }
}
