package dev.balsa.tools.days;

import java.time.Duration;
import java.util.Locale;

/**
 * What is slow in a cluster: a round trip or a sync of so many milliseconds, or the processors. The
 * longest days come first, so that the short ones fill the gaps.
 */
enum SlowCondition {
  ALL_SYNC_4000(Part.ALL_DISKS, 4_000),
  LEADER_SYNC_4000(Part.LEADER_DISK, 4_000),
  FOLLOWER_SYNC_4000(Part.FOLLOWER_DISK, 4_000),
  ALL_SYNC_1000(Part.ALL_DISKS, 1_000),
  LEADER_SYNC_1000(Part.LEADER_DISK, 1_000),
  FOLLOWER_SYNC_1000(Part.FOLLOWER_DISK, 1_000),
  ALL_SYNC_100(Part.ALL_DISKS, 100),
  LEADER_SYNC_100(Part.LEADER_DISK, 100),
  FOLLOWER_SYNC_100(Part.FOLLOWER_DISK, 100),
  LINK_700(Part.LINKS, 700),
  LINK_200(Part.LINKS, 200),
  LINK_50(Part.LINKS, 50),
  FIFTH_OF_A_CORE(Part.PROCESSORS, 0);

  enum Part {
    LINKS,
    LEADER_DISK,
    FOLLOWER_DISK,
    ALL_DISKS,
    PROCESSORS
  }

  private final Part part;
  private final int millis;

  SlowCondition(Part part, int millis) {
    this.part = part;
    this.millis = millis;
  }

  Part part() {
    return part;
  }

  boolean slowsDisks() {
    return part != Part.LINKS && part != Part.PROCESSORS;
  }

  /** Whether the members mostly wait for their disks, and leave the processors to other days. */
  boolean isMostlyIdle() {
    return slowsDisks() && millis >= 1_000;
  }

  Duration delay() {
    return Duration.ofMillis(millis);
  }

  /**
   * etcd's tuning guide recommends a heartbeat interval of one round trip, disks included, and an
   * election timeout of ten. Its default of 1 s suits the shortest delays.
   */
  Duration recommendedElectionTimeout() {
    return Duration.ofMillis(Math.max(1_000, 10L * millis));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
