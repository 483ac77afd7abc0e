package dev.balsa.tools.days;

import java.util.Locale;

/** What happens between the beginning of the workloads and their rounds. */
enum Day {
  /** Nothing. The workloads run one after another, so their CPU times can be compared. */
  QUIET,
  /** All members stop and start again. */
  RESTART,
  /** The members are replaced in turn, with a round after the first and after the last one. */
  UPGRADE,
  /** The clients are idle until their tokens have expired. */
  EXPIRED_TOKEN;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
