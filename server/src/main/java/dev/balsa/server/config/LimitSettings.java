package dev.balsa.server.config;

import java.time.Duration;
import java.util.List;

/** Settings for limits beyond which requests are rejected. */
public final class LimitSettings {

  private LimitSettings() {}

  /** 0 for 2 GiB, negative for no quota; read it through {@link BalsaConfig#quotaBytes()}. */
  public static final Setting<Long> QUOTA_BACKEND_BYTES =
      Setting.of(
          "quota-backend-bytes",
          ValueTypes.number("BYTES", Long.MIN_VALUE, Long.MAX_VALUE),
          "0",
          "Store size at which writes are rejected; 0 means 2 GiB, negative unlimited."
              + " Embedded members without a directory may default to less.");

  /** Not in etcd, which leaves the alarm to the operator. */
  public static final Setting<Boolean> AUTO_DISARM =
      Setting.off(
          "balsa-auto-disarm",
          "Clear this member's NOSPACE alarm automatically once 10% of the quota is free.");

  /** Not in etcd. Read it through {@link MemorySettings#plan}. */
  public static final Setting<Long> MEMORY_BUDGET_BYTES =
      Setting.of(
          "balsa-memory-budget-bytes",
          ValueTypes.number("BYTES", 0, Long.MAX_VALUE),
          "0",
          "Java heap for the whole member; 0 means nearly all of it, or half if embedded.");

  /** Not in etcd. 0 derives it from the heap, and a negative value means no limit. */
  public static final Setting<Long> HEAP_SHARE_BYTES =
      Setting.of(
          "balsa-heap-share-bytes",
          ValueTypes.number("BYTES", Long.MIN_VALUE, Long.MAX_VALUE),
          "0",
          "Java heap for keys, versions, leases and watchers; 0 derives it, negative unlimited.");

  public static final Setting<Integer> MAX_REQUEST_BYTES =
      Setting.of(
          "max-request-bytes",
          ValueTypes.memoryBytes(),
          "1572864",
          "Maximum size of a client request.");

  public static final Setting<Long> MAX_TXN_OPS =
      Setting.of(
          "max-txn-ops",
          ValueTypes.number("N", 0, Integer.MAX_VALUE),
          "128",
          "Maximum number of operations in a transaction.");

  public static final Setting<Long> MAX_CONCURRENT_STREAMS =
      Setting.of(
          "max-concurrent-streams",
          ValueTypes.number("N", 0, 4_294_967_295L),
          "4294967295",
          "Maximum concurrent requests and streams per client connection. A value above 32768,"
              + " such as the default, counts as 32768.");

  /** Connections of clients that ping more often than this are closed. */
  public static final Setting<Duration> GRPC_KEEPALIVE_MIN_TIME =
      Setting.of(
          "grpc-keepalive-min-time",
          ValueTypes.duration(),
          "5s",
          "Clients that ping more often are disconnected.");

  /** Zero for no pings. */
  public static final Setting<Duration> GRPC_KEEPALIVE_INTERVAL =
      Setting.of(
          "grpc-keepalive-interval",
          ValueTypes.duration(),
          "2h",
          "Idle time after which the server pings a connection; 0 disables pings.");

  public static final Setting<Duration> GRPC_KEEPALIVE_TIMEOUT =
      Setting.of(
          "grpc-keepalive-timeout",
          ValueTypes.duration(),
          "20s",
          "Close a connection whose ping is not answered in time.");

  static SettingGroup group() {
    return new SettingGroup(
        "Limits",
        List.of(
            QUOTA_BACKEND_BYTES,
            AUTO_DISARM,
            MEMORY_BUDGET_BYTES,
            HEAP_SHARE_BYTES,
            MAX_REQUEST_BYTES,
            MAX_TXN_OPS,
            MAX_CONCURRENT_STREAMS,
            GRPC_KEEPALIVE_MIN_TIME,
            GRPC_KEEPALIVE_INTERVAL,
            GRPC_KEEPALIVE_TIMEOUT));
  }
}
