package dev.balsa.server.state.apply;

/**
 * Where a number of one or two voters comes from. Larger numbers have no source, so that the record
 * of an ordinary cluster is the same in all releases.
 *
 * <p>Release 0.2.0 neither stores nor keeps the source, so members may differ in it. Therefore no
 * entry's effect on the member list depends on it; only what a leader proposes does.
 */
public enum VoterSource {
  /** The number is three or more, or release 0.2.0 has stored it. It stays. */
  UNKNOWN,
  /** The members' settings. The leader raises it when they ask for more. */
  SETTINGS,
  /** An operator's command. It stays. */
  OPERATOR,
  /**
   * A shrink. It stays while other members are left, whose settings would raise it again; then it
   * follows the settings. No entry marks that end, so a late copy of the first cannot undo it.
   */
  SHRINK
}
