package dev.balsa.server.api.audit;

import dev.balsa.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Selects the keys that are logged, by prefixes to include and to exclude.
 *
 * @param wanted prefixes to include; empty for all
 * @param unwanted prefixes to exclude; a range is excluded only if one of them contains all of it
 */
public record KeyFilter(List<byte[]> wanted, List<byte[]> unwanted) implements KeyVisitor {

  static final KeyFilter ALL = new KeyFilter(List.of(), List.of());

  /** Creates a filter from prefixes; an exclamation mark before a prefix excludes it. */
  public static KeyFilter of(List<String> words) {
    List<byte[]> wanted = new ArrayList<>();
    List<byte[]> unwanted = new ArrayList<>();
    for (String word : words) {
      boolean not = word.startsWith("!");
      (not ? unwanted : wanted).add(Utf8.bytes(not ? word.substring(1) : word));
    }
    return words.isEmpty() ? ALL : new KeyFilter(wanted, unwanted);
  }

  /** Whether a key is logged, or any key of a range. */
  @Override
  public boolean visit(byte[] key, byte[] end) {
    if (wanted.isEmpty() && unwanted.isEmpty()) {
      return true;
    }
    return (wanted.isEmpty() || wanted.stream().anyMatch(each -> touches(each, key, end)))
        && unwanted.stream().noneMatch(each -> holds(each, key, end));
  }

  private static boolean touches(byte[] prefix, byte[] key, byte[] end) {
    if (startsWith(prefix, key)) {
      return true;
    }
    // The range starts before the prefix and ends after it or is unbounded.
    return end.length > 0
        && Arrays.compareUnsigned(key, prefix) < 0
        && (isUnbounded(end) || Arrays.compareUnsigned(end, prefix) > 0);
  }

  private static boolean holds(byte[] prefix, byte[] key, byte[] end) {
    return startsWith(prefix, key)
        && (end.length == 0
            || (!isUnbounded(end)
                && (startsWith(prefix, end) || Arrays.equals(end, KeyRange.prefix(prefix).end()))));
  }

  private static boolean isUnbounded(byte[] end) {
    return end.length == 1 && end[0] == 0;
  }

  private static boolean startsWith(byte[] prefix, byte[] key) {
    return key.length >= prefix.length
        && Arrays.equals(prefix, 0, prefix.length, key, 0, prefix.length);
  }
}
