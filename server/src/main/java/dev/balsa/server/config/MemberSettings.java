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
          "Unique name of this member; must match its entry" + " in --initial-cluster.");

  /** Empty for {@code <name>.etcd}; read it through {@link BalsaConfig#dataDir()}. */
  public static final Setting<String> DATA_DIR =
      Setting.text(
          "data-dir", "DIR", "Data directory. Default: <name>.etcd in the working directory.");

  /**
   * Empty for a directory inside the data directory; read it through {@link BalsaConfig#walDir()}.
   */
  public static final Setting<String> WAL_DIR =
      Setting.text(
          "wal-dir",
          "DIR",
          "Dedicated directory for the write-ahead log, for example on a faster disk.");

  public static final Setting<List<URI>> LISTEN_CLIENT_URLS =
      Setting.of(
          "listen-client-urls",
          ValueTypes.urls(),
          "http://localhost:2379",
          "Where to listen for clients: IP addresses or localhost, each with a port. With a join"
              + " secret, the default has https.");

  public static final Setting<List<URI>> LISTEN_PEER_URLS =
      Setting.of(
          "listen-peer-urls",
          ValueTypes.urls(),
          "http://localhost:2380",
          "Where to listen for peers: IP addresses or localhost, each with a port.");

  public static final Setting<String> ZONE =
      Setting.text(
          "balsa-zone",
          "ZONE",
          "Zone of this member; clients in the same zone prefer it for reads and watches.");

  /** Read it through {@link #leaderPriority}. */
  public static final Setting<String> LEADER_PRIORITY =
      Setting.of(
          "balsa-leader-priority",
          new ValueTypes.Kind<>(
              "[NAME=]N,...",
              text -> {
                LeaderPriorities unused = LeaderPriorities.parse(text);
                return text;
              }),
          "1",
          "The healthy voter with the highest priority leads; 0 leads only if no other can. NAME is"
              + " a member's name or zone.");

  /** Entries applied between two snapshot markers in the log; 0 means the default. */
  public static final Setting<Long> SNAPSHOT_COUNT =
      Setting.of(
          "snapshot-count",
          ValueTypes.count(),
          "10000",
          "Applied entries between snapshots, after which older WAL files can be" + " deleted.");

  /** Entries kept in memory after a snapshot, for followers that lag a little. */
  public static final Setting<Long> SNAPSHOT_CATCHUP_ENTRIES =
      Setting.of(
          "snapshot-catchup-entries",
          ValueTypes.count(),
          "5000",
          "Entries to keep after a snapshot, from which slow followers catch up.");

  /** How often a leader sends heartbeats. */
  public static final Setting<Duration> HEARTBEAT_INTERVAL =
      Setting.of(
          "heartbeat-interval",
          ValueTypes.millis(),
          "100",
          "Interval between leader heartbeats, in milliseconds.");

  /** How long a follower waits for the leader before it starts an election. */
  public static final Setting<Duration> ELECTION_TIMEOUT =
      Setting.of(
          "election-timeout",
          ValueTypes.millis(),
          "1000",
          "Election timeout in milliseconds; at least 5 heartbeat intervals, at most 50000.");

  public static final Setting<Boolean> INITIAL_ELECTION_TICK_ADVANCE =
      Setting.of(
          "initial-election-tick-advance",
          ValueTypes.bool(),
          "true",
          "Shorten the first election timeout after startup.");

  /** Counts files as long as etcd's; this log's own are shorter. */
  public static final Setting<Long> MAX_WALS =
      Setting.of(
          "max-wals",
          ValueTypes.count(),
          "5",
          "Obsolete WAL to retain, in units of 64 MB; 0 keeps all.");

  /** The leader priority of the member with these settings. */
  public static int leaderPriority(BalsaConfig config) {
    return LeaderPriorities.parse(config.get(LEADER_PRIORITY))
        .of(config.name(), config.get(ZONE).strip());
  }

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
            LEADER_PRIORITY,
            SNAPSHOT_COUNT,
            SNAPSHOT_CATCHUP_ENTRIES,
            HEARTBEAT_INTERVAL,
            ELECTION_TIMEOUT,
            INITIAL_ELECTION_TICK_ADVANCE,
            MAX_WALS));
  }
}
