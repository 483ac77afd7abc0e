package dev.balsa.api;

/**
 * Checks text before it is encoded. UTF-8 cannot hold half of a surrogate pair, and encoders write
 * a question mark instead, so two different keys would become one. For Balsa's own modules.
 */
public final class WellFormedText {

  private WellFormedText() {}

  /** Returns whether UTF-8 can hold a text. */
  public static boolean is(String text) {
    return firstHalfPair(text) < 0;
  }

  /**
   * Returns the text if UTF-8 can hold it.
   *
   * @throws IllegalArgumentException otherwise; it does not quote the text, which may be a secret
   */
  public static String require(String text) {
    int index = firstHalfPair(text);
    if (index >= 0) {
      throw new IllegalArgumentException(
          "the text has half of a surrogate pair at index " + index + ", which UTF-8 cannot hold");
    }
    return text;
  }

  private static int firstHalfPair(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (!Character.isSupplementaryCodePoint(text.codePointAt(i))) {
          return i;
        }
        i++;
      }
    }
    return -1;
  }
}
