package dev.balsa.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Base64;

/** The place of an {@link IndexRow} as a number and text, which outlasts the record. */
final class IndexCursor {

  /** Null if the field is null. */
  private final BigDecimal number;

  /** The field, if it is text, and the ID. */
  private final byte[] text;

  private IndexCursor(BigDecimal number, byte[] text) {
    this.number = number;
    this.text = text;
  }

  static IndexCursor parse(String cursor) {
    try {
      String both = new String(Base64.getUrlDecoder().decode(cursor.strip()), ISO_8859_1);
      int colon = both.indexOf(':');
      return new IndexCursor(
          colon == 0 ? null : new BigDecimal(both.substring(0, colon)),
          both.substring(colon + 1).getBytes(ISO_8859_1));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("the cursor is not one that an index has returned", e);
    }
  }

  static String format(IndexRow<?> row) {
    Object field = row.field();
    String number = field == null ? "" : OrderField.numberOf(field).toString();
    String both = number + ":" + new String(textOf(row), ISO_8859_1);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(both.getBytes(ISO_8859_1));
  }

  private static byte[] textOf(IndexRow<?> row) {
    byte[] id = row.entry.id;
    if (!(row.field() instanceof String field)) {
      return id;
    }
    // Two zeros end the field, and sort before all that it can hold.
    byte[] start = field.replace("\0", "\0\1").getBytes(UTF_8);
    byte[] both = Arrays.copyOf(start, start.length + 2 + id.length);
    System.arraycopy(id, 0, both, start.length + 2, id.length);
    return both;
  }

  int compareWith(IndexRow<?> row) {
    Object field = row.field();
    int order =
        number == null || field == null
            ? Boolean.compare(number != null, field != null)
            : number.compareTo(OrderField.numberOf(field));
    return order != 0 ? order : Arrays.compareUnsigned(text, textOf(row));
  }
}
