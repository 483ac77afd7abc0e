package dev.balsa.client.engine.connection;

/**
 * Decides where a request goes, when it is also sent elsewhere, and when a connection or a stream
 * is replaced. Pure; all times are milliseconds on the {@link FailoverClock}.
 *
 * <ol>
 *   <li>Connections are judged, not addresses: the next connection may reach another member.
 *   <li>Only an answer that needed a quorum restores <em>health</em>. Arriving bytes show
 *       <em>life</em>, and nothing is late while a large message arrives ahead of it.
 *   <li>A connection is <em>doubted</em> and probed when a call fails or is late. It is
 *       <em>suspect</em> when the probe fails or is late, too. Meanwhile the quiet connections are
 *       probed as well.
 *   <li>New work takes the healthiest connection. A write waits a while for a healthy one.
 *   <li>Late work that may be repeated goes to a healthy connection if its own has been suspect or
 *       seen an election since, or leads to several members. A stream is late by its own answers
 *       alone. A write is not copied while it may merely be queued behind others.
 *   <li>While no connection is healthy, the client opens spare ones, ever more rarely.
 *   <li>None of this fails a call. Only a connection without life is closed under its calls.
 * </ol>
 *
 * <p>So a write is copied only after a sign of its loss: the member fails the write, stops
 * answering while another one answers, sees an election, or has answered a later write. Copies of
 * queued writes would add to an overload.
 *
 * <p>For example, a member freezes with a read under way. After 0.3 s its connection is doubted and
 * gets no new work. After 0.6 s it is suspect, and another member gets the read. After 2.5 s it is
 * pinged, and after 5 s it is closed.
 *
 * @param silenceLimit how long a server may be silent while a response is due
 * @param latency how long the quickest answers have taken lately
 */
public record FailoverPolicy(long silenceLimit, long latency) {

  /** The time since something that has not happened. */
  public static final long NEVER = -1;

  private static final long MIN_LATE_AFTER = 300;
  private static final long MIN_PROBE_PAUSE = 200;
  private static final long MAX_PROBE_PAUSE = 1_000;
  private static final long MAX_WRITE_DELAY = 5_000;
  private static final int MAX_DOUBLINGS = 5;

  /** A thread may have chosen a connection just before it was replaced. */
  private static final long LINGER = 1_000;

  /** Nothing arrives during an upload, so it gets the time that the slowest link needs. */
  private static final long SLOW_BYTES_PER_MILLI = 10;

  /** One copy of an upload at worst doubles its time, so that is sent sooner. */
  private static final long USUAL_BYTES_PER_MILLI = 500;

  /** How far a connection can be trusted to reach a quorum. */
  public enum Health {
    HEALTHY,
    DOUBTED,
    SUSPECT
  }

  /** The stages in the life of a connection, in their order. */
  public enum Phase {
    CONNECTING,
    OPEN,
    /** Still connected, but another connection gets the new work. */
    REPLACED,
    /** Takes no calls, not even probes. After a GOAWAY, those under way continue. */
    DRAINING
  }

  /** What a connection carries; requests take precedence. */
  enum Load {
    NONE,
    STREAMS,
    REQUESTS
  }

  enum Step {
    KEEP,
    DOUBT,
    SUSPECT,
    /** Sends a request that needs a quorum. */
    PROBE,
    /** Sends a request that a member answers by itself. */
    PING,
    CLOSE
  }

  /** Something that waits for an answer. */
  public enum Work {
    /** A request of which a second copy could do harm, or that is for one server. */
    PINNED,
    READ,
    REPEATABLE_WRITE,
    STREAM
  }

  /**
   * The evidence of a connection's health.
   *
   * @param waited for how long calls have waited with neither a quorum's answer nor a large message
   * @param unhealthy for how long the connection has not been healthy
   * @param sinceProbe the time since it was last probed in this period, or {@link #NEVER}
   * @param probing whether that probe is still unanswered
   */
  record HealthFacts(
      Health health, long waited, long unhealthy, long sinceProbe, boolean probing) {}

  /**
   * The evidence of a connection's life.
   *
   * @param silent for how long no byte has arrived although an answer was due
   * @param idle for how long no byte has arrived
   * @param sincePing the time since a ping after which nothing has arrived, or {@link #NEVER}
   * @param requestBytes the size of the unanswered requests
   * @param addressWorks whether the current connection to the same address is healthy
   */
  record LifeFacts(
      Load load, long silent, long idle, long sincePing, long requestBytes, boolean addressWorks) {}

  /**
   * A wait for an answer.
   *
   * @param waited since the question, or the last part of a large message on the connection
   * @param copies how often this work has been sent; at least 1
   * @param disturbed whether the connection is suspect, has seen an election since, or leads to
   *     several members; also whether it has been suspect since, except for a write that may still
   *     be queued or uploading
   * @param balanced whether the connection leads to several members
   * @param overtaken whether a later write has been answered
   * @param answering whether the answer has begun to arrive
   */
  record Wait(
      Work work,
      long waited,
      int copies,
      boolean disturbed,
      boolean balanced,
      boolean overtaken,
      boolean answering,
      long requestBytes) {}

  /** After how long an answer is late. It grows on a slow link and with a busy cluster. */
  long lateAfter() {
    return Math.max(MIN_LATE_AFTER, silenceLimit * 3 / 25) + 2 * latency;
  }

  /**
   * Returns the policy for the next tick. The quickest answer tells a slow cluster from a slow
   * request, and one election changes little.
   *
   * @param quickest the latency of this tick's quickest answer, or {@link #NEVER}
   */
  FailoverPolicy after(long quickest) {
    long next =
        quickest == NEVER
            ? Math.max(0, latency - 1)
            : (7 * latency + Math.min(quickest, 2 * lateAfter())) / 8;
    return next == latency ? this : new FailoverPolicy(silenceLimit, next);
  }

  /**
   * Orders the connections for new work; the lowest rank wins, and 0 cannot be beaten.
   *
   * @param silent whether its last probe is unanswered
   * @param avoided whether this work has just failed or waited there
   * @param far whether the work prefers a zone, and the member is not known to be in it
   */
  static int rank(Health health, boolean silent, boolean avoided, boolean far) {
    int fitness =
        switch (health) {
          case HEALTHY -> 0;
          case DOUBTED -> 1;
          case SUSPECT -> silent ? 3 : 2;
        };
    return 4 * fitness + (avoided ? 2 : 0) + (far ? 1 : 0);
  }

  /**
   * How long a write waits for a healthy connection, instead of risking an unknown outcome. It then
   * takes any, because the suspicion may be false.
   */
  public static long writeDelay(long timeout) {
    return Math.min(timeout / 2, MAX_WRITE_DELAY);
  }

  /** How long a write waits for earlier ones without IDs, before it takes another connection. */
  public long switchDelay() {
    return 2 * lateAfter();
  }

  /**
   * How much longer a write may take because writes are slow. Probes do not show that: they wait
   * for no disk.
   *
   * @param lastLatency that of the latest write that was answered
   * @param pause from that answer until this write was sent
   */
  long writeAllowance(long lastLatency, long pause) {
    return lastLatency >= lateAfter() && pause <= lastLatency ? 2 * lastLatency : 0;
  }

  /** Returns KEEP, DOUBT, SUSPECT or PROBE. */
  Step judgeHealth(Phase phase, HealthFacts facts) {
    if (phase == Phase.CONNECTING) {
      return Step.KEEP;
    } else if (facts.health() == Health.HEALTHY) {
      return facts.waited() >= lateAfter() ? Step.DOUBT : Step.KEEP;
    } else if (facts.health() == Health.DOUBTED
        && Math.min(facts.waited(), facts.unhealthy()) >= lateAfter()) {
      return Step.SUSPECT;
    }
    long pause =
        facts.probing()
            ? MAX_PROBE_PAUSE
            : Math.min(MAX_PROBE_PAUSE, Math.max(MIN_PROBE_PAUSE, facts.unhealthy() / 4));
    boolean due = facts.sinceProbe() == NEVER || facts.sinceProbe() >= pause;
    return due && phase != Phase.DRAINING ? Step.PROBE : Step.KEEP;
  }

  /** Returns KEEP, PING or CLOSE. */
  Step judgeLife(Phase phase, long inPhase, LifeFacts facts) {
    if (phase == Phase.CONNECTING) {
      return Step.KEEP;
    } else if (phase != Phase.OPEN && facts.load() == Load.NONE) {
      return inPhase >= LINGER ? Step.CLOSE : Step.KEEP;
    }
    long silent = facts.silent() - facts.requestBytes() / SLOW_BYTES_PER_MILLI;
    if (facts.load() == Load.STREAMS) {
      silent = Math.max(silent, facts.idle() - 3 * silenceLimit);
    }
    if (phase == Phase.DRAINING) {
      // A routine GOAWAY must not end a long request, which has a deadline of its own.
      boolean routine = facts.load() == Load.REQUESTS && facts.addressWorks();
      return !routine && silent >= 2 * silenceLimit ? Step.CLOSE : Step.KEEP;
    } else if (silent < silenceLimit) {
      return Step.KEEP;
    } else if (facts.sincePing() == NEVER) {
      return Step.PING;
    }
    return facts.sincePing() >= silenceLimit ? Step.CLOSE : Step.KEEP;
  }

  /**
   * For how long no answer is due to a request that has been sent this often. A copy goes to a
   * member that has just answered, so if that is late too, the link is probably slow.
   *
   * @param balanced whether a proxy may have sent the copy to any member instead
   */
  public static long uploadTime(long bytes, int copies, boolean balanced) {
    return copies == 1 || balanced
        ? bytes / USUAL_BYTES_PER_MILLI * rounds(copies)
        : bytes / SLOW_BYTES_PER_MILLI;
  }

  /** Whether even the slowest link has carried a request in this time. */
  static boolean isUploaded(long bytes, long waited) {
    return waited >= bytes / SLOW_BYTES_PER_MILLI;
  }

  /** Grows slowly, because a proxy may send the first copies to the same silent member. */
  private static int rounds(int copies) {
    return (copies + 1) / 2;
  }

  /** Whether waiting work is sent again, provided that some connection is healthy. */
  boolean repeats(Wait wait) {
    long waited = wait.waited() - uploadTime(wait.requestBytes(), wait.copies(), wait.balanced());
    long limit = lateAfter() * rounds(wait.copies());
    boolean stranded = wait.disturbed() && waited >= (wait.answering() ? 8 * limit : limit);
    return switch (wait.work()) {
      case PINNED -> false;
      case READ -> stranded; // on a sound connection it is expensive, and would be so elsewhere
      case REPEATABLE_WRITE ->
          stranded
              || (wait.overtaken()
                  && wait.waited() - wait.requestBytes() / SLOW_BYTES_PER_MILLI >= 8 * limit);
      case STREAM -> stranded || waited >= 8 * limit;
    };
  }

  /** How often a watch stream has to show that it works and that its member keeps up. */
  public long streamCheckInterval() {
    return Math.max(MIN_LATE_AFTER, silenceLimit * 18 / 25);
  }

  /**
   * Whether to open a spare connection beside one that is suspect or still connecting, provided
   * that none is healthy. If several addresses fail together, an election is the likelier cause.
   *
   * @param waited since the trouble began or the last spare was opened
   * @param spares how many were opened in vain
   */
  boolean opensSpare(Phase phase, Health health, int addresses, long waited, int spares) {
    boolean suspect = phase == Phase.OPEN && health == Health.SUSPECT;
    long first = (suspect && addresses == 1 ? 1 : 8) * lateAfter();
    return (suspect || phase == Phase.CONNECTING)
        && waited >= first << Math.min(spares, MAX_DOUBLINGS);
  }
}
