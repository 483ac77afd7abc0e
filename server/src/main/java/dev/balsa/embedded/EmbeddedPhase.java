package dev.balsa.embedded;

/**
 * The state of an {@link EmbeddedLifecycle}, which has a drawing of the transitions. It refines the
 * {@link EmbeddedState} that the application sees by what the supervisor has done or will do.
 */
enum EmbeddedPhase {
  STARTING(EmbeddedState.STARTING),
  RUNNING(EmbeddedState.RUNNING),
  /** The supervisor has started the server, so the application's own restart is no mistake. */
  RESTARTED(EmbeddedState.RUNNING),
  STOPPED(EmbeddedState.STOPPED),
  /** The supervisor, if there is one, starts the member again after a delay. */
  FAILED(EmbeddedState.FAILED),
  /** The member's cluster can rebuild its data, so the supervisor starts it again at once. */
  DAMAGED(EmbeddedState.FAILED),
  /** The member was removed, and the supervisor finds out whether it may join again. */
  REJOINING(EmbeddedState.REMOVED),
  REMOVED(EmbeddedState.REMOVED);

  /** What happens to a member. */
  enum Event {
    /** The application's start begins, or is put off until that of another member. */
    START,
    /** The supervisor's start begins. */
    RESTART,
    /** The application's start has ended, and the server serves clients. */
    READY,
    /** The same for the supervisor's start. */
    READY_AGAIN,
    /** The application's stop has ended, or has cancelled a start. */
    STOP,
    /** A start or a server has failed. */
    FAIL,
    /** A start or a server has learnt that the member was removed. */
    REMOVE,
    /** Like {@link #FAIL}, for the damaged data of a server in a self-managing cluster. */
    DAMAGE,
    /** Like {@link #REMOVE}, for a server in a self-managing cluster. */
    EVICT,
    /** The supervisor is out: the application starts or stops the member, or a restart failed. */
    WITHDRAW
  }

  final EmbeddedState state;

  EmbeddedPhase(EmbeddedState state) {
    this.state = state;
  }

  /**
   * Whether an event can happen in this phase. The application can start or stop a member at any
   * time. A failure can follow another, because a server may fail after its start has.
   */
  boolean allows(Event event) {
    return switch (event) {
      case START, STOP, WITHDRAW -> true;
      case RESTART -> this == FAILED || restartsAtOnce();
      case READY -> this == STARTING;
      case READY_AGAIN -> this == STARTING || this == REJOINING;
      case FAIL, REMOVE, DAMAGE, EVICT -> this != STOPPED;
    };
  }

  /**
   * Throws {@link IllegalStateException} unless this phase {@linkplain #allows allows} the event.
   */
  EmbeddedPhase after(Event event) {
    if (!allows(event)) {
      throw new IllegalStateException(event + " cannot happen to a member that is " + this);
    }
    return switch (event) {
      case START -> STARTING;
      case RESTART -> this == REJOINING ? REJOINING : STARTING;
      case READY -> RUNNING;
      case READY_AGAIN -> RESTARTED;
      case STOP -> hasCause() ? this : STOPPED;
      case FAIL -> FAILED;
      case REMOVE -> REMOVED;
      case DAMAGE -> DAMAGED;
      case EVICT -> REJOINING;
      case WITHDRAW -> withoutSupervisor();
    };
  }

  private EmbeddedPhase withoutSupervisor() {
    if (this == RESTARTED) {
      return RUNNING;
    } else if (this == DAMAGED) {
      return FAILED;
    }
    return this == REJOINING ? REMOVED : this;
  }

  /** Whether the member has ended by itself, so that the application can ask why. */
  boolean hasCause() {
    return state == EmbeddedState.FAILED || state == EmbeddedState.REMOVED;
  }

  boolean restartsAtOnce() {
    return this == DAMAGED || this == REJOINING;
  }
}
