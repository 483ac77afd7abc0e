package dev.balsa.server.config;

import java.util.List;

/** Settings that can lose data, and the reported API version. */
public final class UnsafeSettings {

  private UnsafeSettings() {}

  /** Acknowledges writes before they are on disk: for tests only. */
  public static final Setting<Boolean> UNSAFE_NO_FSYNC =
      Setting.off(
          "unsafe-no-fsync",
          "UNSAFE: disable fsync. A machine crash loses acknowledged writes. For tests only.");

  public static final Setting<Boolean> FORCE_NEW_CLUSTER =
      Setting.off(
          "force-new-cluster",
          "UNSAFE: remove all other members and start a single-member cluster from this"
              + " member's data. It raises the revision, and acts once; with --balsa-join, not while"
              + " a leader answers.");

  /**
   * The version that the API reports, {@code major.minor.patch}; clients adapt their behaviour to
   * it.
   */
  public static final Setting<String> API_VERSION =
      Setting.of(
          "api-version",
          ValueTypes.text("X.Y.Z"),
          "3.7.0",
          "The etcd version reported to clients.");

  static SettingGroup group() {
    return new SettingGroup(
        "Unsafe and special", List.of(UNSAFE_NO_FSYNC, FORCE_NEW_CLUSTER, API_VERSION));
  }
}
