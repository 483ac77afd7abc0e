package dev.balsa.server.config;

import java.util.HashMap;
import java.util.Map;

/**
 * The value of {@code --balsa-leader-priority}: a number, or numbers by member name or zone, so
 * that all members can share one command line.
 *
 * @param byLabel by name or zone; the empty label is for all other members
 */
record LeaderPriorities(Map<String, Integer> byLabel) {

  private static final int DEFAULT = 1;
  private static final int MAX = 1_000;

  /**
   * Parses a list such as {@code east=2,backup=0,1}.
   *
   * @throws IllegalArgumentException if it is none
   */
  static LeaderPriorities parse(String text) {
    Map<String, Integer> byLabel = new HashMap<>();
    for (String item : text.split(",", -1)) {
      if (item.isBlank()) {
        continue;
      }
      int equals = item.lastIndexOf('=');
      String label = item.substring(0, Math.max(0, equals)).strip();
      String number = item.substring(equals + 1).strip();
      if (!number.matches("[0-9]{1,4}")
          || Integer.parseInt(number) > MAX
          || (equals >= 0 && label.isEmpty())) {
        throw new IllegalArgumentException(
            "expected a number from 0 to %d, or a list such as zone-a=2,zone-c=0".formatted(MAX));
      }
      if (byLabel.put(label, Integer.parseInt(number)) != null) {
        throw new IllegalArgumentException(
            label.isEmpty() ? "only one number may be without a name" : label + " is named twice");
      }
    }
    return new LeaderPriorities(Map.copyOf(byLabel));
  }

  /** The priority of a member; its name counts before its zone. */
  int of(String name, String zone) {
    return byLabel.getOrDefault(
        name, byLabel.getOrDefault(zone, byLabel.getOrDefault("", DEFAULT)));
  }
}
