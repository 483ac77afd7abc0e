package dev.balsa.tools.days;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/** The number of keys or events, and the CRC-32 of their keys, values and previous values. */
record Digest(long count, long checksum) {

  static Digest of(String key, String value) {
    return of(List.of(Map.entry(key, value)));
  }

  static Digest of(List<Map.Entry<String, String>> pairs) {
    Builder builder = new Builder();
    pairs.forEach(pair -> builder.add(pair.getKey(), pair.getValue()));
    return builder.build();
  }

  /** A digest that grows. Not thread-safe. */
  static final class Builder {
    private final CRC32 checksum = new CRC32();
    private long count;

    /** Adds one key or event. */
    void add(String... fields) {
      for (String field : fields) {
        checksum.update(field.getBytes(UTF_8));
      }
      count++;
    }

    Digest build() {
      return new Digest(count, checksum.getValue());
    }
  }
}
