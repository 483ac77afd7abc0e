package dev.balsa.server.state.apply;

/**
 * What a self-managing cluster knows about a member besides its {@link MemberInfo}. Each member
 * publishes its own profile, and again whenever the stored one differs.
 *
 * @param zone empty if it has none
 * @param managed whether it runs with {@code --balsa-join}; only such a member is promoted
 * @param ephemeral whether its data end with its process
 * @param replaced whether a new member was admitted with its name or one of its peer URLs, and this
 *     one has not published its profile since
 */
public record MemberProfile(
    String zone, boolean managed, boolean ephemeral, Stage stage, boolean replaced) {

  /** The profile of a member that has not published one. */
  public static final MemberProfile NONE = running("", false, false);

  /** How far a graceful stop has come. */
  public enum Stage {
    RUNNING,
    /** It waits for the leader to take its vote; it is not promoted any more. */
    STOPPING,
    /** The leader has let it go. */
    RELEASED
  }

  /** The profile of a running member. */
  public static MemberProfile running(String zone, boolean managed, boolean ephemeral) {
    return new MemberProfile(zone, managed, ephemeral, Stage.RUNNING, false);
  }

  /** Whether the member has begun a graceful stop, and has not started again. */
  public boolean isStopping() {
    return stage != Stage.RUNNING;
  }

  /** Whether the member may be given a vote. */
  public boolean isEligible() {
    return managed && !isStopping() && !replaced;
  }

  /** Returns a copy at another stage. */
  public MemberProfile at(Stage next) {
    return new MemberProfile(zone, managed, ephemeral, next, replaced);
  }

  /** Returns a copy that is marked as replaced. */
  public MemberProfile asReplaced() {
    return new MemberProfile(zone, managed, ephemeral, stage, true);
  }
}
