package dev.balsa.tools.manual;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Set;

/**
 * What the reference says about defaults beyond the server's help. {@code EmbeddedDefaultsPageTest}
 * in the server compares the page with the settings of embedded members.
 */
final class FlagDefaults {

  static final String EXPLANATION =
      """
      Balsa takes etcd's flags, and `balsa --help` explains them all. This page lists those that etcd lacks, and those whose default differs.
      Each flag is also a key of `--config-file`, and has a variable: `ETCD_BALSA_JOIN` for `--balsa-join`. A misspelt name of Balsa's own stops
      the start.

      A default after "embedded" is that of an [embedded member](embedding.md) with `join`, unless the table says otherwise. With `--balsa-join`,
      a server takes its name and URLs [from its machine](clusters.md).
      """;

  /** Setting one of these to its default value differs from leaving it out. */
  private static final Set<String> UNSET =
      Set.of("--auto-compaction-retention", "--balsa-early-compaction");

  private static final String PORTS = "[see its ports](embedding.md#ports-and-access)";

  private static final Map<String, String> EMBEDDED =
      Map.ofEntries(
          entry("--name", "the host's name"),
          entry("--data-dir", "[see its storage](embedding.md#lasting-or-temporary-storage)"),
          entry("--listen-client-urls", PORTS),
          entry("--listen-peer-urls", PORTS),
          entry("--advertise-client-urls", PORTS),
          entry("--initial-advertise-peer-urls", PORTS),
          entry("--heartbeat-interval", "`100`, or `50` without `join` or `observerOf`"),
          entry("--election-timeout", "`3000`, or `500` without `join` or `observerOf`"),
          entry("--balsa-ephemeral", "true with a `temporaryDirectory`"),
          entry("--quota-backend-bytes", "[the same with a directory](memory.md#disk)"),
          entry("--balsa-auto-disarm", "`true`"),
          entry("--balsa-memory-budget-bytes", "[half of the heap](memory.md#the-budget)"),
          entry("--balsa-heap-share-bytes", "[a quarter of the heap](memory.md#the-budget)"),
          entry("--enable-grpc-gateway", "`false`, unless you turn `--balsa-console` on"),
          entry("--balsa-console", "[off until you set it](tools.md#the-console)"),
          entry(
              "--auto-compaction-retention",
              "[ten minutes on temporary storage](undo.md#how-long-history-is-kept)"),
          entry(
              "--balsa-early-compaction",
              "`true`, unless you [choose how much history to keep](undo.md#how-long-history-is-kept)"),
          entry("--warning-apply-duration", "`2s`"),
          entry("--warning-unary-request-duration", "`2s`"));

  private FlagDefaults() {}

  /** Whether etcd lacks this flag, or has another default for it. */
  static boolean isListed(String flag) {
    return flag.matches("--(balsa-.*|root-password.*|api-version)") || EMBEDDED.containsKey(flag);
  }

  /** Returns the cell for a flag, given the default that the help shows. */
  static String cell(String flag, String inHelp) {
    String server = UNSET.contains(flag) ? "not set" : inHelp;
    if (!EMBEDDED.containsKey(flag)) {
      return server;
    }
    return (server.isEmpty() ? "" : server + "; ") + "embedded: " + EMBEDDED.get(flag);
  }
}
