package dev.balsa.embedded;

/** The state of an {@link EmbeddedMember}. */
public enum EmbeddedState {
  /** The member does not serve clients yet: it waits for other members, or catches up. */
  STARTING,
  /**
   * The member serves clients. Writes and linearizable reads also need a majority of the voters.
   */
  RUNNING,
  /** The application has stopped the member. */
  STOPPED,
  /**
   * The member could not start, or has stopped because of an error such as a full disk. If it has
   * run before, it is started again after a delay.
   */
  FAILED,
  /** The member has stopped because it was removed from its cluster. */
  REMOVED
}
