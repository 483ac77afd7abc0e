package dev.balsa.server.api.audit;

import dev.balsa.server.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Selects the requests to log, by method, key and user. In each list an exclamation mark before an
 * item excludes it.
 *
 * @param methods names such as {@code Put}, and {@code writes}, {@code reads} and {@code all}
 * @param keys prefixes of keys; requests without a key are always logged
 * @param users names of users or common names of certificates; empty for all
 */
public record AuditFilter(List<String> methods, List<String> keys, List<String> users) {

  /** Logs all writes. */
  public static final AuditFilter WRITES = new AuditFilter(List.of("writes"), List.of(), List.of());

  public AuditFilter {
    methods = List.copyOf(methods);
    keys = List.copyOf(keys);
    users = List.copyOf(users);
  }

  /**
   * Checks the names of methods.
   *
   * @throws ConfigException if a method does not exist
   */
  void check(Set<String> names) {
    for (String word : methods) {
      String name = word.startsWith("!") ? word.substring(1) : word;
      boolean known =
          List.of("writes", "reads", "all").contains(name.toLowerCase(Locale.ROOT))
              || names.stream().anyMatch(name::equalsIgnoreCase);
      if (!known) {
        List<String> choices = new ArrayList<>(List.of("writes", "reads", "all"));
        choices.addAll(names);
        throw new ConfigException(
            "--balsa-audit-methods: unknown method \""
                + name
                + "\"; valid values are "
                + String.join(", ", choices));
      }
    }
  }

  /** Whether a method is logged; the last item that matches it decides. */
  boolean logs(AuditedMethod method) {
    boolean onlyLeavesOut = methods.stream().allMatch(word -> word.startsWith("!"));
    boolean logged = onlyLeavesOut && method.writes();
    for (String word : methods) {
      boolean not = word.startsWith("!");
      String name = (not ? word.substring(1) : word).toLowerCase(Locale.ROOT);
      boolean meant =
          switch (name) {
            case "all" -> true;
            case "writes" -> method.writes();
            case "reads" -> !method.writes();
            default -> name.equalsIgnoreCase(method.name());
          };
      if (meant) {
        logged = !not;
      }
    }
    return logged;
  }

  /** Whether read-only transactions are logged, which count as reads. */
  boolean logsReads() {
    return logs(new AuditedMethod("", false));
  }

  /** Whether requests of a caller are logged; both names may be missing. */
  boolean logsUser(String user, String commonName) {
    if (users.isEmpty()) {
      return true;
    }
    boolean logged = users.stream().allMatch(word -> word.startsWith("!"));
    for (String word : users) {
      boolean not = word.startsWith("!");
      String name = not ? word.substring(1) : word;
      if (name.equals(user) || name.equals(commonName)) {
        logged = !not;
      }
    }
    return logged;
  }
}
