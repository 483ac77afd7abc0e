package dev.balsa.client.engine.connection;

import static dev.balsa.client.engine.connection.FailoverPolicy.NEVER;

import dev.balsa.client.engine.connection.IdentityQuery.Answered;
import dev.balsa.client.engine.connection.IdentityQuery.Outcome;
import dev.balsa.client.engine.connection.IdentityQuery.Refused;
import dev.balsa.client.engine.connection.IdentityQuery.Unavailable;
import java.util.Set;

/**
 * What is known about the cluster of a connection's member, and when to ask for it. Guarded by the
 * monitor of the {@link IdentityCheck}. Times are readings of the {@link FailoverClock}.
 */
final class MemberCluster {

  private static final long FIRST_PAUSE = 1_000;
  private static final long MAX_PAUSE = 60_000;

  /** Null if it is not known. */
  ClusterIdentity identity;

  MemberLists lists = MemberLists.NONE;

  /** What was known when its last answered query was sent; null if none was answered. */
  private MemberLists.Before answeredAfter;

  /** Whether its member list has agreed with those of the other connections that take work. */
  boolean admitted;

  /** The one with which it has answered; null if it has not. */
  String token;

  long answeredAt = NEVER;
  long askedAt = NEVER;
  boolean asking;
  boolean refused;

  private long nextQueryAt;
  private long pause = FIRST_PAUSE;

  /** Whether to ask now, provided that the connection is healthy. */
  boolean isDue(long now, long lateAfter) {
    // A proxy may have given the query to a silent member. A login takes longer.
    return asking ? now - askedAt >= 4 * lateAfter : now >= nextQueryAt;
  }

  void asked(long now) {
    asking = true;
    askedAt = now;
  }

  void learn(Outcome outcome, MemberLists.Before before, long now) {
    asking = false;
    switch (outcome) {
      case Answered(
              ClusterIdentity named,
              Set<Long> members,
              boolean complete,
              String accepted) -> {
        identity = named.completedBy(identity);
        if (complete || !members.isEmpty()) { // one failed ticket must not end a conflict
          lists = lists.with(members, before);
        }
        answeredAfter = before;
        token = accepted;
        answeredAt = now;
        refused = false;
        nextQueryAt = complete ? Long.MAX_VALUE : afterPause(now);
      }
      case Refused _ -> {
        refused = true;
        nextQueryAt = afterPause(now);
      }
      case Unavailable _ -> nextQueryAt = now + FailoverClock.TICK_MILLIS;
    }
  }

  private long afterPause(long now) {
    long end = now + pause;
    pause = Math.min(MAX_PAUSE, 2 * pause);
    return end;
  }

  /** Has the member asked again at once, unless it has answered since this was known. */
  void confirmAfter(MemberLists.Before known) {
    if (!known.equals(answeredAfter)) {
      nextQueryAt = 0;
    }
  }

  /** Whether the two are known to lead to different clusters. Both have an identity. */
  boolean differsFrom(MemberCluster other) {
    return identity.differsFrom(other.identity) || lists.contradicts(other.lists);
  }

  /** Has the member asked again soon after its last answer. */
  void reconfirm() {
    nextQueryAt = Math.min(nextQueryAt, askedAt + FIRST_PAUSE);
  }
}
