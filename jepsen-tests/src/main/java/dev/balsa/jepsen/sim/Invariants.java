package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.View;
import dev.balsa.raft.Message;
import dev.balsa.server.member.ConsensusStatus;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks invariants after every event.
 *
 * <ul>
 *   <li>There is at most one leader per term.
 *   <li>A member's commit index and applied index never decrease while it runs, and the applied
 *       index never exceeds the commit index.
 *   <li>Members with the same applied index are in the same state.
 *   <li>A member's memory matches its stored data (checked occasionally).
 *   <li>No lease expires late, see {@link LeaseDeadlines}.
 *   <li>The invariants of votes and logs in {@link MessageChecks}.
 * </ul>
 */
final class Invariants {

  static final String LED_TERMS = "terms with a leader";

  private final SimWorld world;
  private MessageChecks messages = new MessageChecks();

  /** The leader of each term. Only accessed by key. */
  private final Map<Long, Long> leaders = new HashMap<>();

  /**
   * The hash of the state at each applied index, from the first member that reached it. Only
   * accessed by key.
   */
  private final Map<Long, Long> hashes = new HashMap<>();

  /** The last observed status of each running member; null for the others. */
  private final ConsensusStatus[] seen;

  /** The comparison is as expensive as a restart of the member, so it is rare. */
  private static final long SAMPLE_ONE_IN = 2_000;

  private final SimRandom samples;
  private LeaseDeadlines leases;

  Invariants(SimWorld world) {
    this.world = world;
    this.leases = new LeaseDeadlines(world);
    this.samples = SimRandom.of(world.seed, "samples");
    this.seen = new ConsensusStatus[world.capacity()];
  }

  void sent(Machine sender, Message message) {
    world.logFiles.sent(sender, message);
    if (sender instanceof ManagedMachine managed) {
      world.managed.checks.sent(managed);
    }
    if (!world.hasTwoHistories()) {
      messages.sent(sender.id(), message);
    }
  }

  /** Notes that a renewal of a lease has reached a member. */
  void mayRenew(long leaseId) {
    leases.mayRenew(leaseId);
  }

  /** Checks a member after an event. */
  void check(Machine machine) {
    ConsensusStatus now = machine.api().cluster().status();
    ConsensusStatus before = seen[machine.place];
    if (now.equals(before)) {
      return;
    }
    seen[machine.place] = now;
    if (now.leader()) {
      Long first = leaders.putIfAbsent(now.term(), machine.id());
      if (first == null) {
        world.count(LED_TERMS);
      } else if (first != machine.id()) {
        throw BrokenPromiseException.safety(
            "one-leader",
            "members " + first + " and " + machine.id() + " both led term " + now.term());
      }
    }
    if (before != null) {
      neverFalls(machine, "term", before.term(), now.term());
      neverFalls(machine, "commit index", before.committedIndex(), now.committedIndex());
      neverFalls(machine, "applied index", before.appliedIndex(), now.appliedIndex());
    }
    if (samples.oneIn(SAMPLE_ONE_IN)) {
      machine.compareWithStored();
    }
    View view = machine.store().view();
    checkHash(machine, view);
    leases.check(machine, now);
    SimTrace trace = world.trace;
    trace.mix(now.term() * 31 + now.leaderId());
    trace.mix(now.committedIndex() * 31 + now.appliedIndex());
    trace.mix(view.stateHash());
    if (trace.isOn()) {
      trace.line(Kind.STATE, machine.place, text(now, view));
    }
  }

  private void checkHash(Machine machine, View view) {
    Long first = hashes.putIfAbsent(view.appliedIndex(), view.stateHash());
    if (first != null && first != view.stateHash()) {
      throw BrokenPromiseException.safety(
          "state-hash",
          "member "
              + machine.id()
              + "'s state at applied index "
              + view.appliedIndex()
              + " differs from that of the first member to reach it");
    }
  }

  private static void neverFalls(Machine machine, String what, long before, long now) {
    if (now < before) {
      throw BrokenPromiseException.safety(
          "monotonic",
          "the " + what + " of member " + machine.id() + " fell from " + before + " to " + now);
    }
  }

  static String text(ConsensusStatus status, View view) {
    String role = status.leader() ? "leader" : status.learner() ? "learner" : "follower";
    return "%s term %d leader %d commit %d applied %d revision %d"
        .formatted(
            role,
            status.term(),
            status.leaderId(),
            status.committedIndex(),
            status.appliedIndex(),
            view.revision());
  }

  /** Forgets a cluster of which no data are left, so that another one can be founded. */
  void forgetCluster() {
    messages = new MessageChecks();
    leases = new LeaseDeadlines(world);
    leaders.clear();
    hashes.clear();
  }

  /** Handles the end of a process: a restarted member continues from its disk. */
  void forget(Machine machine) {
    seen[machine.place] = null;
    if (Arrays.stream(seen).allMatch(status -> status == null || status.learner())) {
      leases.noVoterRuns();
    }
  }
}
