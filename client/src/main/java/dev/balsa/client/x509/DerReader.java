package dev.balsa.client.x509;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.cert.CertificateParsingException;
import java.util.Arrays;

/** Reads a series of DER values, and writes the few that the older key formats need. */
public final class DerReader {

  public static final int INTEGER = 0x02;
  public static final int BITS = 0x03;
  public static final int OCTETS = 0x04;
  public static final int SEQUENCE = 0x30;

  /** The first context-specific tag of constructed values. */
  public static final int CONTEXT_0 = 0xa0;

  static final int BOOLEAN = 0x01;
  static final int OID = 0x06;
  static final int SET = 0x31;

  /** The first context-specific tag of primitive values. */
  static final int PRIMITIVE_0 = 0x80;

  private static final int LONG_FORM = 0x80;
  private static final int LONG_TAG = 0x1f;
  private static final int MAX_LENGTH_BYTES = 3;

  /** Far above all real identifiers; bounds the time to decode one. */
  private static final int MAX_OID_BYTES = 256;

  private final byte[] bytes;
  private int at;

  /** Reads from these bytes, without copying them. */
  public DerReader(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Encodes a value of less than 64 KiB with its tag and length. */
  public static byte[] wrap(int tag, byte[]... parts) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      body.writeBytes(part);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    int length = body.size();
    if (length < LONG_FORM) {
      out.write(length);
    } else if (length < 1 << 8) {
      out.write(LONG_FORM | 1);
      out.write(length);
    } else {
      out.write(LONG_FORM | 2);
      out.write(length >> 8);
      out.write(length);
    }
    out.writeBytes(body.toByteArray());
    return out.toByteArray();
  }

  /** Returns whether another value follows. */
  public boolean hasMore() {
    return at < bytes.length;
  }

  /** Returns the tag of the next value; -1 at the end. */
  public int tag() {
    return hasMore() ? bytes[at] & 0xff : -1;
  }

  /** Returns the content of the next value, which must have this tag. */
  public byte[] next(int tag) throws CertificateParsingException {
    require(tag() == tag);
    return next();
  }

  /** Returns the content of the next value. */
  byte[] next() throws CertificateParsingException {
    require(bytes.length - at >= 2 && (tag() & LONG_TAG) != LONG_TAG);
    int length = bytes[at + 1] & 0xff;
    int start = at + 2;
    if (length >= LONG_FORM) {
      int count = length & ~LONG_FORM;
      require(count >= 1 && count <= MAX_LENGTH_BYTES && count <= bytes.length - start);
      require(bytes[start] != 0);
      length = 0;
      for (int i = 0; i < count; i++) {
        length = (length << 8) | (bytes[start++] & 0xff);
      }
      require(length >= LONG_FORM);
    }
    require(length <= bytes.length - start);
    at = start + length;
    return Arrays.copyOfRange(bytes, start, at);
  }

  /** Returns a reader of the content of the next value, which must have this tag. */
  public DerReader enter(int tag) throws CertificateParsingException {
    return new DerReader(next(tag));
  }

  /** The same for an optional value; the reader is empty if the value is absent. */
  DerReader enterIfPresent(int tag) throws CertificateParsingException {
    return new DerReader(tag() == tag ? next() : new byte[0]);
  }

  /** Returns the next value with its tag and length. */
  byte[] element(int tag) throws CertificateParsingException {
    int start = at;
    next(tag);
    return Arrays.copyOfRange(bytes, start, at);
  }

  /** Returns all bytes that were not read yet. */
  byte[] rest() {
    return Arrays.copyOfRange(bytes, at, bytes.length);
  }

  BigInteger integer(int tag) throws CertificateParsingException {
    byte[] content = next(tag);
    require(content.length > 0);
    BigInteger value = new BigInteger(content);
    require(value.bitLength() / Byte.SIZE + 1 == content.length);
    return value;
  }

  /** Reads an optional count, such as a path length; {@link Integer#MAX_VALUE} if it is absent. */
  int limit(int tag) throws CertificateParsingException {
    if (tag() != tag) {
      return Integer.MAX_VALUE;
    }
    BigInteger value = integer(tag);
    require(value.signum() >= 0 && value.bitLength() < Long.SIZE);
    return value.min(BigInteger.valueOf(Integer.MAX_VALUE)).intValue();
  }

  /** Reads an optional boolean; false if it is absent. */
  boolean flag() throws CertificateParsingException {
    if (tag() != BOOLEAN) {
      return false;
    }
    byte[] content = next();
    require(content.length == 1 && (content[0] == 0 || content[0] == -1));
    return content[0] != 0;
  }

  /** Reads a bit string, whose last byte is padded with zeros. */
  byte[] bits() throws CertificateParsingException {
    byte[] content = next(BITS);
    require(content.length > 0 && content[0] >= 0 && content[0] < Byte.SIZE);
    int padding = (1 << content[0]) - 1;
    require(content.length == 1 ? padding == 0 : (content[content.length - 1] & padding) == 0);
    return Arrays.copyOfRange(content, 1, content.length);
  }

  /** Reads a bit string that consists of whole bytes, as signatures and keys do. */
  byte[] wholeBytes() throws CertificateParsingException {
    byte[] content = next(BITS);
    require(content.length > 0 && content[0] == 0);
    return Arrays.copyOfRange(content, 1, content.length);
  }

  /** Reads an object identifier, and returns it in dotted notation. */
  String oid() throws CertificateParsingException {
    byte[] content = next(OID);
    require(content.length > 0 && content.length <= MAX_OID_BYTES);
    require(content[content.length - 1] >= 0);
    StringBuilder text = new StringBuilder();
    BigInteger arc = BigInteger.ZERO;
    for (byte each : content) {
      require(arc.signum() > 0 || each != (byte) 0x80);
      arc = arc.shiftLeft(7).or(BigInteger.valueOf(each & 0x7f));
      if (each >= 0) {
        if (text.isEmpty()) { // the first number contains two arcs
          int first = arc.min(BigInteger.valueOf(80)).intValue() / 40;
          text.append(first);
          arc = arc.subtract(BigInteger.valueOf(40L * first));
        }
        text.append('.').append(arc);
        arc = BigInteger.ZERO;
      }
    }
    return text.toString();
  }

  private static void require(boolean wellFormed) throws CertificateParsingException {
    if (!wellFormed) {
      throw new CertificateParsingException("x509: malformed DER encoding");
    }
  }
}
