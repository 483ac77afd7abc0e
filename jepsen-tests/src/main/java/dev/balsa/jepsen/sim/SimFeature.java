package dev.balsa.jepsen.sim;

import java.util.Locale;

/** The features that a simulated cluster may use, in any combination. */
enum SimFeature {
  USERS,
  ENCRYPTION,
  AUDIT,
  BACKUPS,
  /** See {@link SmallShares}. */
  SMALL_SHARES,
  /** The log was begun by etcd, so the members apply it by etcd's rules. */
  FROM_ETCD;

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
