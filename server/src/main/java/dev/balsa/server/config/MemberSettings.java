package dev.balsa.server.config;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Settings of this member: its name, directories, URLs and log. */
public final class MemberSettings {

  private MemberSettings() {}

  public static final Setting<String> NAME =
      Setting.of(
          "name",
          ValueTypes.text("NAME"),
          "default",
          "Name of this member for people, unique in its cluster; finds its own entry in"
              + " --initial-cluster.");

  /** Empty for {@code <name>.etcd}; read it through {@link BalsaConfig#dataDir()}. */
  public static final Setting<String> DATA_DIR =
      Setting.text(
          "data-dir",
          "DIR",
          "Where everything is kept. Default: <name>.etcd in the working directory.");

  /**
   * Empty for a directory inside the data directory; read it through {@link BalsaConfig#walDir()}.
   */
  public static final Setting<String> WAL_DIR =
      Setting.text(
          "wal-dir", "DIR", "A directory of its own for the log, for example on a faster disk.");

  public static final Setting<List<URI>> LISTEN_CLIENT_URLS =
      Setting.of(
          "listen-client-urls",
          ValueTypes.urls(),
          "http://localhost:2379",
          "Where clients are served: IP addresses or localhost, each with a port.");

  public static final Setting<List<URI>> LISTEN_PEER_URLS =
      Setting.of(
          "listen-peer-urls",
          ValueTypes.urls(),
          "http://localhost:2380",
          "Where the other members are served: IP addresses or localhost, each with a port.");

  public static final Setting<String> ZONE =
      Setting.text(
          "balsa-zone",
          "ZONE",
          "Where this member runs: clients of the same zone prefer it for reads and watches.");

  /** Has no effect. Existing start scripts and programs may still set it. */
  public static final Setting<Boolean> WARM_UP =
      Setting.of("balsa-warm-up", ValueTypes.bool(), "true", "Deprecated; has no effect.");

  /** Entries applied between two snapshot markers in the log; 0 means the default. */
  public static final Setting<Long> SNAPSHOT_COUNT =
      Setting.of(
          "snapshot-count",
          ValueTypes.count(),
          "10000",
          "Log entries applied between two snapshots, after which older log files may go.");

  /** Entries kept in memory after a snapshot, for followers that lag a little. */
  public static final Setting<Long> SNAPSHOT_CATCHUP_ENTRIES =
      Setting.of(
          "snapshot-catchup-entries",
          ValueTypes.count(),
          "5000",
          "Log entries kept behind a snapshot, so that a follower a little behind needs no"
              + " snapshot.");

  /** How often a leader sends heartbeats. */
  public static final Setting<Duration> HEARTBEAT_INTERVAL =
      Setting.of(
          "heartbeat-interval",
          ValueTypes.millis(),
          "100",
          "Milliseconds between two heartbeats of the leader.");

  /** How long a follower waits for the leader before it starts an election. */
  public static final Setting<Duration> ELECTION_TIMEOUT =
      Setting.of(
          "election-timeout",
          ValueTypes.millis(),
          "1000",
          "Milliseconds without a leader before an election; at least 5 heartbeats, at most"
              + " 50000.");

  public static final Setting<Boolean> INITIAL_ELECTION_TICK_ADVANCE =
      Setting.of(
          "initial-election-tick-advance",
          ValueTypes.bool(),
          "true",
          "Shorten the first election timeout after a start.");

  /** Counts files as long as etcd's; this log's own are shorter. */
  public static final Setting<Long> MAX_WALS =
      Setting.of(
          "max-wals",
          ValueTypes.count(),
          "5",
          "How much of the log to keep after it is no longer needed, in files of 64 MB; 0 keeps"
              + " all.");

  static SettingGroup group() {
    return new SettingGroup(
        "Member",
        List.of(
            NAME,
            DATA_DIR,
            WAL_DIR,
            LISTEN_CLIENT_URLS,
            LISTEN_PEER_URLS,
            ZONE,
            WARM_UP,
            SNAPSHOT_COUNT,
            SNAPSHOT_CATCHUP_ENTRIES,
            HEARTBEAT_INTERVAL,
            ELECTION_TIMEOUT,
            INITIAL_ELECTION_TICK_ADVANCE,
            MAX_WALS));
  }
}
