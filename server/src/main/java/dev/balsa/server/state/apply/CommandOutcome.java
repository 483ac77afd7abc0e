package dev.balsa.server.state.apply;

import dev.balsa.mvcc.DeferredResult;
import dev.balsa.mvcc.OpResult;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;

/** The outcome of a command, for the client of the member that proposed it. */
public sealed interface CommandOutcome {

  /**
   * The store executed a put, a delete or a transaction.
   *
   * @param deferred the store's result, whose reads only the member runs where a client waits
   */
  record Executed(DeferredResult deferred) implements CommandOutcome {
    /**
     * The result without what its reads return; its {@code revision()} is the header's revision.
     */
    public OpResult result() {
      return deferred.outline();
    }
  }

  /**
   * A lease was granted.
   *
   * @param ttlSeconds the granted time to live, raised to the minimum if less was requested
   */
  record LeaseGranted(long id, long ttlSeconds, long revision) implements CommandOutcome {}

  /**
   * A compaction was scheduled: reads below its revision fail from now on.
   *
   * @param compactRevision the requested revision
   * @param physical whether the client waits until the removed revisions are gone
   */
  record Compacted(long compactRevision, boolean physical, long revision)
      implements CommandOutcome {}

  /** A command without a result of its own was applied, such as revoking a lease. */
  record Done(long revision) implements CommandOutcome {}

  /**
   * A user was authenticated.
   *
   * @param user the user's name
   * @param authRevision the auth revision at that time
   * @param token the token that every member keeps in memory; empty if tokens are not kept
   */
  record LoggedIn(String user, long authRevision, String token, long revision)
      implements CommandOutcome {
    /** Omits the token, which is secret. */
    @Override
    public String toString() {
      return "LoggedIn[user=" + user + ", authRevision=" + authRevision + "]";
    }
  }

  /** The alarms that an alarm command found, raised or removed. */
  record Alarms(List<Alarm> alarms, long revision) implements CommandOutcome {}

  /**
   * A membership change is in force, in Raft as well.
   *
   * @param memberId the changed member
   * @param members all members after the change, sorted by id, unsigned
   */
  record MembersChanged(long memberId, List<MemberInfo> members) implements CommandOutcome {
    public MembersChanged {
      members = List.copyOf(members);
    }
  }

  /**
   * The command had no effect, or its effect is unknown ({@link EtcdError#TIMEOUT}: it may still be
   * applied).
   */
  record Failed(EtcdError error) implements CommandOutcome {}
}
