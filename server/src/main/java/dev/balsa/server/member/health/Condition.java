package dev.balsa.server.member.health;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The state of a member. Of several that apply, the status shows the one that is declared last. */
public enum Condition {
  /** No problem is known. */
  HEALTHY,
  /** Its log writes take much longer than those of another voter. */
  SLOW,
  /** A second process runs with its ID and is refused; the first one works. */
  DUPLICATE,
  /** It keeps crashing, or losing its connections. */
  FLAPPING,
  /** It makes progress, but does not keep up with the others. */
  LAGGING,
  /** It responds, but does not write its log. */
  STALLED,
  /** It does not respond. */
  UNREACHABLE,
  /** It cannot take part, because its release is older than the cluster requires. */
  TOO_OLD,
  /** Its data are damaged. */
  DAMAGED;

  /** Whether the cluster cannot count on such a member when another one fails. */
  public boolean isLost() {
    return compareTo(FLAPPING) >= 0;
  }

  /** Whether such a member can be part of a quorum at present. */
  public boolean canAcknowledge() {
    return compareTo(STALLED) < 0;
  }

  /** The name in the status and in the metrics. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The condition with that label; empty for one that only a later release knows. */
  public static Optional<Condition> of(String label) {
    return Arrays.stream(values()).filter(each -> each.label().equals(label)).findFirst();
  }
}
