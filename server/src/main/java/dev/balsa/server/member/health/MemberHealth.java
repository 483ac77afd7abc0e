package dev.balsa.server.member.health;

/**
 * The condition of a member.
 *
 * @param detail the evidence or the way out, for the operator; may be empty
 */
public record MemberHealth(Condition condition, String detail) {

  /** A member without a known problem. */
  public static final MemberHealth HEALTHY = new MemberHealth(Condition.HEALTHY, "");

  /** The worse of the two; this one if they are equal. */
  public MemberHealth orWorse(MemberHealth other) {
    return other.condition.compareTo(condition) > 0 ? other : this;
  }

  /** A duration as the details show it. */
  public static String text(long nanos) {
    long millis = nanos / 1_000_000;
    if (millis == 0) {
      return "less than 1 ms";
    }
    return millis < 2_000 ? millis + " ms" : millis / 1_000 + " s";
  }

  /** The condition with its detail, for a message. */
  public String describe() {
    return condition.label() + (detail.isEmpty() ? "" : ": " + detail);
  }
}
