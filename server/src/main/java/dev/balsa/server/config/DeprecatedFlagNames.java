package dev.balsa.server.config;

import java.util.Map;
import java.util.Set;

/** Flag names of earlier etcd versions, from which users still migrate. */
final class DeprecatedFlagNames {

  private static final String EXPERIMENTAL = "experimental-";

  /** Boolean flags that became feature gates. */
  private static final Map<String, String> GATES =
      Map.of(
          "experimental-compact-hash-check-enabled", "CompactHashCheck",
          "experimental-enable-lease-checkpoint", "LeaseCheckpoint",
          "experimental-enable-lease-checkpoint-persist", "LeaseCheckpointPersist",
          "experimental-stop-grpc-service-on-defrag", "StopGRPCServiceOnDefrag",
          "experimental-txn-mode-write-with-shared-buffer", "TxnModeWriteWithSharedBuffer");

  /** Flags that etcd accepts and ignores, or did in earlier versions. */
  private static final Set<String> REMOVED_SWITCHES = Set.of("debug", "enable-v2");

  private static final Set<String> REMOVED =
      Set.of(
          "cluster-active-size",
          "cluster-remove-delay",
          "cluster-sync-interval",
          "config",
          "force",
          "log-package-levels",
          "max-result-buffer",
          "max-retry-attempts",
          "peer-heartbeat-interval",
          "peer-election-timeout",
          "proxy",
          "proxy-dial-timeout",
          "proxy-failure-wait",
          "proxy-read-timeout",
          "proxy-refresh-interval",
          "proxy-write-timeout",
          "retry-interval",
          "snapshot",
          "v",
          "vv");

  private DeprecatedFlagNames() {}

  /** Returns the feature gate that replaced a flag; null if there is none. */
  static String gateOf(String flag) {
    return GATES.get(flag);
  }

  /** Whether a flag is accepted without effect. */
  static boolean isIgnored(String flag) {
    return REMOVED.contains(flag) || REMOVED_SWITCHES.contains(flag);
  }

  /** Whether an old flag is boolean. */
  static boolean isSwitch(String flag) {
    return GATES.containsKey(flag) || REMOVED_SWITCHES.contains(flag);
  }

  /** Returns today's name of a flag that only lost its prefix {@code experimental-}. */
  static String withoutExperimental(String flag) {
    String name = flag.startsWith(EXPERIMENTAL) ? flag.substring(EXPERIMENTAL.length()) : flag;
    return name.equals("snapshot-catch-up-entries") ? "snapshot-catchup-entries" : name;
  }
}
