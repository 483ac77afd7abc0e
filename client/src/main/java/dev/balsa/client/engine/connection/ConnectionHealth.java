package dev.balsa.client.engine.connection;

import static dev.balsa.client.engine.connection.FailoverPolicy.NEVER;

import dev.balsa.api.ResponseHeader;
import dev.balsa.client.engine.connection.FailoverPolicy.Health;
import dev.balsa.client.engine.connection.FailoverPolicy.HealthFacts;
import dev.balsa.client.engine.connection.FailoverPolicy.LifeFacts;
import dev.balsa.client.engine.connection.FailoverPolicy.Load;
import dev.balsa.client.engine.connection.FailoverPolicy.Wait;
import dev.balsa.client.engine.connection.FailoverPolicy.Work;

/**
 * Records what happens on one connection, as facts for the {@link FailoverPolicy}. Thread-safe.
 * Times are readings of the {@link FailoverClock}. An answer writes a field only if that changes
 * it, so that threads which read from an embedded member do not contend.
 */
public final class ConnectionHealth {

  private final FailoverClock clock;
  private final Runnable onHealthy;

  /** Written under the monitor. */
  private volatile Health health;

  private volatile boolean leaderless;
  private volatile boolean probing;
  private volatile boolean midMessage;
  private volatile boolean severalMembers;
  private volatile long memberId;
  private volatile long term;
  private volatile long aliveAt;
  private volatile long doubtedAt;
  private volatile long provenAt = NEVER;
  private volatile long recoveredAt = NEVER;

  /** When an outage last ended, even one that was too short to make the connection suspect. */
  private volatile long resumedAt = NEVER;

  private volatile long electionAt = NEVER;
  private volatile long probedAt = NEVER;
  private volatile long pingedAt = NEVER;

  // Used only by the timer.
  private long transferAt = NEVER;
  private long dueSince = NEVER;
  private long oldestQuestion = NEVER;
  private long requestBytes;

  ConnectionHealth(FailoverClock clock, Health initial, Runnable onHealthy) {
    this.clock = clock;
    this.onHealthy = onHealthy;
    health = initial;
  }

  public Health state() {
    return health;
  }

  public boolean leadsToSeveralMembers() {
    return severalMembers;
  }

  boolean isProbing() {
    return probing;
  }

  /** Whether the member knew no leader when it last told. */
  boolean isLeaderless() {
    return leaderless;
  }

  /** Whether a quorum has ever answered on this connection. */
  boolean wasProven() {
    return provenAt != NEVER;
  }

  long doubtedAt() {
    return doubtedAt;
  }

  void connected() {
    aliveAt = clock.now();
    doubtedAt = clock.now();
  }

  void bytesArrived() {
    alive(true);
  }

  public void messageArrived() {
    alive(false);
  }

  private void alive(boolean incomplete) {
    if (midMessage != incomplete) {
      midMessage = incomplete;
    }
    if (aliveAt != clock.now() || pingedAt != NEVER) {
      aliveAt = clock.now();
      pingedAt = NEVER;
    }
  }

  /**
   * Notes who has answered. Another member shows a proxy that balances each call, and another term
   * shows an election. In both cases, this answer says nothing about the calls that still wait.
   */
  public void answeredBy(ResponseHeader header) {
    if (header.getMemberId() != 0
        && (header.getMemberId() != memberId || header.getRaftTerm() > term)) {
      if (memberId == header.getMemberId()) {
        electionAt = clock.now();
      } else if (memberId != 0) {
        severalMembers = true;
      }
      memberId = header.getMemberId();
      term = header.getRaftTerm();
    }
  }

  /** Notes an answer that needed a quorum. */
  public void proven(long sentAt) {
    clock.answered(sentAt);
    if (provenAt != clock.now()) {
      provenAt = clock.now();
    }
    if (health != Health.HEALTHY) {
      synchronized (this) {
        if (health == Health.SUSPECT) {
          recoveredAt = clock.now();
        }
        if (health == Health.SUSPECT || hasOutlastedProbe()) {
          resumedAt = clock.now();
        }
        health = Health.HEALTHY;
        leaderless = false;
      }
      onHealthy.run();
    }
  }

  /** Notes that a call has failed or is late. */
  public synchronized void doubt() {
    if (health == Health.HEALTHY) {
      doubtedAt = clock.now();
      probedAt = NEVER;
      health = Health.DOUBTED;
      clock.wake();
    }
  }

  /** Whether a doubt is not confirmed yet, but has outlasted the usual time of a probe. */
  boolean hasLateProbe() {
    return health == Health.DOUBTED && probing && hasOutlastedProbe();
  }

  private boolean hasOutlastedProbe() {
    return clock.since(doubtedAt) > clock.policy().latency();
  }

  void doubtUnlessProvenSince(long time) {
    if (provenAt < time) {
      doubt();
    }
  }

  /** Confirms a doubt, unless an answer has just removed it. */
  synchronized void suspect() {
    if (health == Health.DOUBTED) {
      health = Health.SUSPECT;
    }
  }

  public synchronized void leaderLost() {
    doubt();
    suspect();
    leaderless = true;
  }

  void probeSent() {
    probedAt = clock.now();
    probing = true;
  }

  void probeEnded() {
    probing = false;
  }

  void pingSent(boolean sent) {
    pingedAt = sent ? clock.now() : NEVER;
  }

  // --- Called by the timer, in this order in each tick. ---

  void beginTick() {
    oldestQuestion = NEVER;
    requestBytes = 0;
    if (midMessage) {
      transferAt = aliveAt;
    }
  }

  /** Counts a call that waits for an answer. */
  public void awaits(long askedAt, long bytes) {
    oldestQuestion = oldestQuestion == NEVER ? askedAt : Math.min(oldestQuestion, askedAt);
    requestBytes += bytes;
    clock.wake();
  }

  synchronized HealthFacts healthFacts() {
    long since = health == Health.HEALTHY ? oldestQuestion : doubtedAt;
    long waited = since == NEVER ? 0 : clock.since(Math.max(since, Math.max(provenAt, transferAt)));
    return new HealthFacts(health, waited, clock.since(doubtedAt), clock.since(probedAt), probing);
  }

  LifeFacts lifeFacts(Load load, boolean addressWorks) {
    if (oldestQuestion == NEVER && health == Health.HEALTHY) {
      dueSince = NEVER;
    } else if (dueSince == NEVER) {
      dueSince = clock.now();
    }
    long idle = clock.since(aliveAt);
    long silent = dueSince == NEVER ? 0 : Math.min(idle, clock.since(dueSince));
    return new LifeFacts(load, silent, idle, clock.since(pingedAt), requestBytes, addressWorks);
  }

  /** Whether the policy repeats work that waits on this connection; see {@link Wait}. */
  public boolean strands(Work work, long askedAt, int copies, boolean answering, long bytes) {
    long waited = clock.since(Math.max(askedAt, transferAt));
    boolean disturbed = health == Health.SUSPECT || electionAt >= askedAt || severalMembers;
    boolean overtaken = false;
    if (work == Work.REPEATABLE_WRITE) {
      // Slow writes do not explain why a later request has overtaken this connection's probe.
      if (health != Health.SUSPECT || !clock.hasAnsweredAfter(doubtedAt)) {
        waited -= clock.writeAllowance(askedAt);
      }
      overtaken = clock.hasAnsweredWriteAfter(askedAt);
      // A member that has recovered has the write, and a copy would only add to its backlog.
      // If a later write passes it, it was lost on its way to the leader, or is still uploading.
      disturbed |= overtaken && resumedAt >= askedAt && FailoverPolicy.isUploaded(bytes, waited);
    } else {
      disturbed |= recoveredAt >= askedAt;
    }
    return clock
        .policy()
        .repeats(
            new Wait(work, waited, copies, disturbed, severalMembers, overtaken, answering, bytes));
  }
}
