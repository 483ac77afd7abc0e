package dev.balsa.client.x509;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The subject or issuer of a certificate. Two names are equal only if their encodings are.
 *
 * @param encoded DER, in hexadecimal
 * @param commonName the last common name; empty if there is none
 */
record DistinguishedName(String encoded, String commonName) {

  private static final String COMMON_NAME = "2.5.4.3";

  private static final int UTF8 = 12;
  private static final int NUMERIC = 18;
  private static final int PRINTABLE = 19;
  private static final int T61 = 20;
  private static final int IA5 = 22;
  private static final int BMP = 30;

  /** ASN.1 does not allow the last two characters, but real certificates have them. */
  private static final Pattern PRINTABLE_TEXT = Pattern.compile("[A-Za-z0-9 '()+,./:=?*&-]*");

  private static final Pattern NUMERIC_TEXT = Pattern.compile("[0-9 ]*");

  static DistinguishedName read(DerReader in) throws CertificateParsingException {
    byte[] encoded = in.element(DerReader.SEQUENCE);
    String commonName = "";
    for (DerReader sets = new DerReader(encoded).enter(DerReader.SEQUENCE); sets.hasMore(); ) {
      for (DerReader set = sets.enter(DerReader.SET); set.hasMore(); ) {
        DerReader attribute = set.enter(DerReader.SEQUENCE);
        String type = attribute.oid();
        String value = text(attribute.tag(), attribute.next());
        if (type.equals(COMMON_NAME)) {
          commonName = value;
        }
      }
    }
    return new DistinguishedName(HexFormat.of().formatHex(encoded), commonName);
  }

  byte[] bytes() {
    return HexFormat.of().parseHex(encoded);
  }

  private static String text(int tag, byte[] value) throws CertificateParsingException {
    return switch (tag) {
      case UTF8 -> decode(value, StandardCharsets.UTF_8);
      case IA5 -> ascii(value);
      case T61 -> decode(value, StandardCharsets.ISO_8859_1);
      case PRINTABLE -> matching(PRINTABLE_TEXT, ascii(value));
      case NUMERIC -> matching(NUMERIC_TEXT, ascii(value));
      case BMP -> {
        String text = decode(value, StandardCharsets.UTF_16BE);
        yield text.endsWith("\0") ? text.substring(0, text.length() - 1) : text;
      }
      default -> throw new CertificateParsingException("x509: unsupported string type " + tag);
    };
  }

  private static String matching(Pattern allowed, String text) throws CertificateParsingException {
    if (!allowed.matcher(text).matches()) {
      throw new CertificateParsingException("x509: a name has characters that its type forbids");
    }
    return text;
  }

  static String ascii(byte[] value) throws CertificateParsingException {
    return decode(value, StandardCharsets.US_ASCII);
  }

  private static String decode(byte[] value, Charset charset) throws CertificateParsingException {
    try {
      return charset.newDecoder().decode(ByteBuffer.wrap(value)).toString();
    } catch (CharacterCodingException e) {
      throw new CertificateParsingException("x509: a name is not valid " + charset);
    }
  }
}
