package dev.balsa.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Base64;

/** The place of an {@link IndexRow} as a number and text, which outlasts the record. */
final class IndexCursor {

  /** Two zeros end a field that is text, and sort before all that it can hold. */
  private static final String END_OF_TEXT = "\0\0";

  private static final String ESCAPED_ZERO = "\0\1";

  /** Null if the field is null. */
  private final BigDecimal number;

  /** The ID, if the field is not text. */
  private final byte[] rest;

  // The same bytes, as those of a field that is text and the ID.
  private final String text;
  private final byte[] idAfterText;

  /** Whether the much faster comparison of strings in UTF-16 gives the order of UTF-8. */
  private final boolean ascii;

  private IndexCursor(BigDecimal number, String bytes) {
    this.number = number;
    rest = bytes.getBytes(ISO_8859_1);
    int end = Math.max(0, bytes.indexOf(END_OF_TEXT));
    text = new String(rest, 0, end, UTF_8).replace(ESCAPED_ZERO, "\0");
    ascii = text.length() == end;
    idAfterText =
        Arrays.copyOfRange(rest, Math.min(end + END_OF_TEXT.length(), rest.length), rest.length);
  }

  static IndexCursor parse(String cursor) {
    try {
      String both = new String(Base64.getUrlDecoder().decode(cursor.strip()), ISO_8859_1);
      int colon = both.indexOf(':');
      return new IndexCursor(
          colon == 0 ? null : new BigDecimal(both.substring(0, colon)), both.substring(colon + 1));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("the cursor is not one that an index has returned", e);
    }
  }

  static String format(IndexRow<?> row) {
    Object field = row.field();
    String number = field == null ? "" : OrderField.numberOf(field).toString();
    String start =
        field instanceof String string ? string.replace("\0", ESCAPED_ZERO) + END_OF_TEXT : "";
    String both = number + ":" + start + new String(row.entry().id, UTF_8);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(both.getBytes(UTF_8));
  }

  int compareWith(IndexRow<?> row) {
    Object field = row.field();
    if (number != null && field instanceof String other) {
      int order = ascii ? text.compareTo(other) : OrderField.compare(text, other);
      return order != 0 ? order : Arrays.compareUnsigned(idAfterText, row.entry().id);
    }
    int order =
        number == null || field == null
            ? Boolean.compare(number != null, field != null)
            : number.compareTo(OrderField.numberOf(field));
    return order != 0 ? order : Arrays.compareUnsigned(rest, row.entry().id);
  }
}
