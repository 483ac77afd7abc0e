package dev.balsa.server.config;

import java.time.Duration;
import java.util.List;

/** Settings for the corruption checks, in which members verify and compare their data. */
public final class GuardSettings {

  private GuardSettings() {}

  /** Zero for never. */
  public static final Setting<Duration> CORRUPT_CHECK_TIME =
      Setting.of(
          "corrupt-check-time",
          ValueTypes.duration(),
          "0s",
          "Interval between the leader's checks for corrupt members; 0 disables them.");

  /** Has an effect only if the feature gate CompactHashCheck is on. */
  public static final Setting<Duration> COMPACT_HASH_CHECK_TIME =
      Setting.of(
          "compact-hash-check-time",
          ValueTypes.duration(),
          "1m",
          "Interval at which the leader compares the members' compaction hashes; requires"
              + " the feature gate CompactHashCheck.");

  /** Read it through {@link BalsaConfig#initialCorruptCheck()}. */
  public static final Setting<Boolean> INITIAL_CORRUPT_CHECK =
      Setting.off(
          "experimental-initial-corrupt-check",
          "The same as --feature-gates=InitialCorruptCheck=true.");

  /** Read it through {@link BalsaConfig#featureGates()}. */
  public static final Setting<String> FEATURE_GATES =
      Setting.text(
          "feature-gates",
          "NAME=true|false,...",
          "InitialCorruptCheck=true: compare data with the other members before serving clients.");

  /** Zero for never. */
  public static final Setting<Duration> VERIFY_INTERVAL =
      Setting.of(
          "balsa-verify-interval",
          ValueTypes.duration(),
          "24h",
          "Interval between background verifications of log and store; 0 disables them.");

  static SettingGroup group() {
    return new SettingGroup(
        "Corruption guard",
        List.of(
            CORRUPT_CHECK_TIME,
            COMPACT_HASH_CHECK_TIME,
            INITIAL_CORRUPT_CHECK,
            FEATURE_GATES,
            VERIFY_INTERVAL));
  }
}
