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

  /** The condition with its detail, for a message. */
  public String describe() {
    return condition.label() + (detail.isEmpty() ? "" : ": " + detail);
  }
}
