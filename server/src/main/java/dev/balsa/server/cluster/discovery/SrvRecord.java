package dev.balsa.server.cluster.discovery;

import java.util.Comparator;

/**
 * An SRV record of DNS (RFC 2782).
 *
 * @param target a host name, usually with a dot at the end
 */
record SrvRecord(int priority, int weight, int port, String target) {

  /** Gives the same order whichever order the name server returns. */
  static final Comparator<SrvRecord> ORDER =
      Comparator.comparingInt(SrvRecord::priority)
          .thenComparing(Comparator.comparingInt(SrvRecord::weight).reversed())
          .thenComparing(SrvRecord::target)
          .thenComparingInt(SrvRecord::port);

  /**
   * Parses {@code 0 0 2380 m1.example.com.}.
   *
   * @throws IllegalArgumentException if it is not of that form
   */
  static SrvRecord parse(String text) {
    String[] words = text.strip().split("\\s+", -1);
    if (words.length != 4) {
      throw new IllegalArgumentException("not an SRV record: " + text);
    }
    return new SrvRecord(
        Integer.parseInt(words[0]),
        Integer.parseInt(words[1]),
        Integer.parseInt(words[2]),
        words[3]);
  }

  /** Returns the host name without the dot at the end. */
  String host() {
    return target.endsWith(".") ? target.substring(0, target.length() - 1) : target;
  }
}
