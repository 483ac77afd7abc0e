package dev.balsa.server.config;

import java.time.Duration;
import java.util.List;

/** Settings for compaction, defragmentation and watch progress notifications. */
public final class HistorySettings {

  private HistorySettings() {}

  public static final Setting<String> AUTO_COMPACTION_MODE =
      Setting.of(
          "auto-compaction-mode",
          ValueTypes.oneOf("periodic", "revision"),
          "periodic",
          "Whether --auto-compaction-retention is a duration or a number of revisions.");

  /** Read it through {@link BalsaConfig#autoCompaction()}. */
  public static final Setting<String> AUTO_COMPACTION_RETENTION =
      Setting.of(
          "auto-compaction-retention",
          ValueTypes.text("TIME|N"),
          "0",
          "History to retain: a duration or hours in periodic mode, revisions in revision"
              + " mode. An explicit 0 keeps all history. Without the flag, old history is compacted"
              + " when the heap share fills up.");

  /** Not in etcd, which raises its alarm when history fills the store. */
  public static final Setting<Boolean> EARLY_COMPACTION =
      Setting.off(
          "balsa-early-compaction",
          "Compact retained history when the store nears its quota or heap share. An explicit"
              + " false forbids that, even when the heap share fills up.");

  /** 0 for the default of 1000. */
  public static final Setting<Long> COMPACTION_BATCH_LIMIT =
      Setting.of(
          "compaction-batch-limit",
          ValueTypes.number("N", 0, Integer.MAX_VALUE),
          "0",
          "Maximum revisions deleted per compaction batch; 0 means 1000.");

  /** Zero for the default of 10 ms. */
  public static final Setting<Duration> COMPACTION_SLEEP_INTERVAL =
      Setting.of(
          "compaction-sleep-interval",
          ValueTypes.duration(),
          "0s",
          "Pause between compaction batches; 0 means 10ms.");

  /**
   * Zero for the default of 10 minutes; read it through {@link
   * BalsaConfig#watchProgressNotifyInterval()}.
   */
  public static final Setting<Duration> WATCH_PROGRESS_NOTIFY_INTERVAL =
      Setting.of(
          "watch-progress-notify-interval",
          ValueTypes.duration(),
          "0s",
          "Interval of progress notifications for idle watchers that request them; 0 means"
              + " 10m, the minimum is 100ms.");

  /** 0 for never. */
  public static final Setting<Long> BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES =
      Setting.of(
          "bootstrap-defrag-threshold-megabytes",
          ValueTypes.number("MB", 0, Long.MAX_VALUE >> 20),
          "0",
          "Defragment the store at startup if that frees at least this many megabytes; 0"
              + " disables it.");

  static SettingGroup group() {
    return new SettingGroup(
        "History",
        List.of(
            AUTO_COMPACTION_MODE,
            AUTO_COMPACTION_RETENTION,
            EARLY_COMPACTION,
            COMPACTION_BATCH_LIMIT,
            COMPACTION_SLEEP_INTERVAL,
            WATCH_PROGRESS_NOTIFY_INTERVAL,
            BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES));
  }
}
