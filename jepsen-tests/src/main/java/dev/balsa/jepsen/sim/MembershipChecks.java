package dev.balsa.jepsen.sim;

import dev.balsa.jepsen.history.StateReading;
import dev.balsa.mvcc.View;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the guarantees of a self-managing cluster after every event. That no acknowledged write is
 * lost is left to the history checkers, and convergence to the end of the run.
 *
 * <ul>
 *   <li>No second cluster is founded while a machine has data of the first ({@code one-cluster}).
 *   <li>All messages under one ID come from one log ({@code old-id}).
 *   <li>No failure lowers the number of voters ({@code voters}), and DNS alone costs no member its
 *       role ({@code dns}).
 *   <li>A member joins anew if and only if the cluster itself has removed it ({@code removal}).
 *   <li>Every change of a role has a log line with its reason, and so has a start that waits
 *       ({@code explanation}).
 * </ul>
 */
final class MembershipChecks {

  private static final String DECISION = "autopilot: ";
  private static final String WAITING = "clients are not served yet: ";
  private static final String JOINER_FAILED = "no longer admits others";

  private final SimWorld world;

  /** The log from which each ID has sent messages. */
  private final Map<Long, String> logs = new TreeMap<>();

  /** Members that have run, whether or not they still exist. */
  private final Set<Long> started = new TreeSet<>();

  /** Members that have had a vote; a founder has one even if it never runs. */
  private final Set<Long> voted = new TreeSet<>();

  /** Members that may lose their vote without a successor: on request, or with temporary data. */
  private final Set<Long> leaving = new TreeSet<>();

  private final List<String> decisions = new ArrayList<>();

  /** For each member, the number of decisions at the last change of its role. */
  private final Map<Long, Integer> explained = new TreeMap<>();

  /** The last logged reason for which the current process at each place waits. */
  private final Map<Integer, String> waits = new TreeMap<>();

  private long clusterId;

  /** The member list at the highest index that any member has applied; null before the first. */
  private ClusterSnapshot newest;

  private long newestIndex;
  private boolean overridden;
  private boolean raiseRecorded;
  private String joinerFailure;

  MembershipChecks(SimWorld world) {
    this.world = world;
  }

  /** The newest member list that any member has applied; null if there is none yet. */
  ClusterSnapshot newest() {
    return newest;
  }

  boolean isListed(long memberId) {
    return newest != null && find(newest, memberId) != null;
  }

  boolean hasRun(long memberId) {
    return started.contains(memberId);
  }

  boolean hasVoted(long memberId) {
    return voted.contains(memberId);
  }

  void allowLeaving(long memberId) {
    leaving.add(memberId);
  }

  /**
   * Notes that an operator overrides the quorum, so that the member list changes by other rules.
   */
  void override() {
    overridden = true;
    newestIndex = 0;
  }

  void logged(int place, String line) {
    if (line.startsWith(DECISION) && line.contains(" reason=")) {
      decisions.add(line);
    } else if (line.startsWith(WAITING)) {
      waits.put(place, line);
    } else if (line.contains(JOINER_FAILED)) {
      joinerFailure = line;
    }
  }

  /** The last reason that a waiting process has logged; empty if it has logged none. */
  String loggedWait(ManagedMachine machine) {
    return waits.getOrDefault(machine.place, "");
  }

  void waits(ManagedMachine machine) {
    if (loggedWait(machine).isEmpty() || machine.joiner().waitingFor().isBlank()) {
      throw BrokenPromiseException.safety(
          "explanation", machine.name() + " has not said for what it has been waiting");
    }
  }

  void processEnded(Machine machine) {
    waits.remove(machine.place);
  }

  /** Checks a process that finds no log, although its disk may have had one. */
  void startsEmpty(ManagedMachine machine) {
    long id = machine.id();
    if (machine.hasDamage()) {
      world.count("members that were rebuilt after damage");
      return;
    }
    if (id != 0 && !(newest != null && newest.autopilot().wasRemovedAutomatically(id))) {
      throw BrokenPromiseException.safety(
          "removal", "member %x gave up its data, but the cluster did not remove it".formatted(id));
    }
    if (id != 0) {
      world.count("members that joined anew after their removal");
    }
  }

  void staysOut(ManagedMachine machine) {
    long id = machine.id();
    if (newest == null
        || !newest.removed().contains(id)
        || newest.autopilot().wasRemovedAutomatically(id)) {
      throw BrokenPromiseException.safety(
          "removal", "member %x stays out, but no operator has removed it".formatted(id));
    }
    world.count("members that stayed out after their removal");
  }

  void started(ManagedMachine machine) {
    started.add(machine.id());
    if (machine.clusterId() == clusterId) {
      return;
    }
    for (ManagedMachine other : world.managed.machines()) {
      if (clusterId != 0 && other.clusterId() == clusterId) {
        throw BrokenPromiseException.safety(
            "one-cluster",
            "%s starts in cluster %x while %s has the data of cluster %x"
                .formatted(machine.name(), machine.clusterId(), other.name(), clusterId));
      }
    }
    world.count(clusterId == 0 ? "clusters founded" : "foundings that started over");
    world.invariants.forgetCluster();
    if (raiseRecorded && !overridden) {
      raiseRecorded = false;
      world.recorder.initialState(null);
    }
    clusterId = machine.clusterId();
    newest = null;
    newestIndex = 0;
  }

  void sent(ManagedMachine machine) {
    String first = logs.putIfAbsent(machine.id(), machine.logName());
    if (first != null && !first.equals(machine.logName())) {
      throw BrokenPromiseException.safety(
          "old-id",
          "member %x has sent messages from %s, and now from %s"
              .formatted(machine.id(), first, machine.logName()));
    }
  }

  void check(ManagedMachine machine) {
    if (joinerFailure != null) {
      throw new BrokenPromiseException(
          BrokenPromiseException.Promise.CRASH, "process", joinerFailure);
    }
    if (!machine.hasMember() || machine.store().appliedIndex() <= newestIndex) {
      return;
    }
    recordRaise(machine);
    ClusterSnapshot now = world.network.host(machine.place).cluster();
    if (!now.autopilot().enabled()) {
      return; // the founders are still being applied
    }
    newestIndex = machine.store().appliedIndex();
    ClusterSnapshot before = newest;
    newest = now;
    voted.addAll(voters(now));
    if (before != null && !overridden && !before.members().equals(now.members())) {
      checkNumberOfVoters(before, now);
      before.members().forEach(member -> checkRole(member, now));
    }
  }

  /** A cluster on temporary storage raises its revision before any client can write. */
  private void recordRaise(ManagedMachine machine) {
    if (!raiseRecorded && !overridden && machine.member().lastRaise().from() == 1) {
      raiseRecorded = true;
      world.count("clusters that began raised");
      View view = machine.store().view();
      world.recorder.initialState(
          new StateReading(
              machine.name(),
              0,
              view.revision(),
              view.compactRevision(),
              Integer.toUnsignedLong(view.hashKv(0).hash()),
              List.of(),
              List.of()));
    }
  }

  private void checkNumberOfVoters(ClusterSnapshot before, ClusterSnapshot now) {
    List<Long> remaining = voters(now);
    long left =
        voters(before).stream()
            .filter(id -> leaving.contains(id) && !remaining.contains(id))
            .count();
    int configured = Math.min(before.autopilot().voters(), now.autopilot().voters());
    if (remaining.size() < Math.min(voters(before).size(), configured) - left) {
      throw BrokenPromiseException.safety(
          "voters",
          "the number of voters fell from %d to %d; %d are configured"
              .formatted(voters(before).size(), remaining.size(), configured));
    }
  }

  private void checkRole(MemberInfo before, ClusterSnapshot now) {
    long id = before.id();
    MemberInfo after = find(now, id);
    if (after != null && !after.peerUrls().equals(before.peerUrls())) {
      world.count("members relocated");
    }
    boolean byOperator = after == null && !now.autopilot().wasRemovedAutomatically(id);
    if (byOperator || (after != null && after.learner() == before.learner())) {
      return;
    }
    String change = after == null ? "removed" : after.learner() ? "demoted" : "promoted";
    world.count("members " + change);
    if (world.settings.managed.onlyDnsFaults() && (after == null || after.learner())) {
      throw BrokenPromiseException.safety(
          "dns", before.label() + " was " + change + ", although nothing but DNS has failed");
    }
    List<String> since = decisions.subList(explained.getOrDefault(id, 0), decisions.size());
    if (since.stream().noneMatch(line -> line.contains(Long.toHexString(id)))) {
      throw BrokenPromiseException.safety(
          "explanation", before.label() + " was " + change + " without a line that says why");
    }
    explained.put(id, decisions.size());
  }

  static List<Long> voters(ClusterSnapshot cluster) {
    return cluster.members().stream().filter(each -> !each.learner()).map(MemberInfo::id).toList();
  }

  /** The entry of a member; null if it has none. */
  static MemberInfo find(ClusterSnapshot cluster, long memberId) {
    for (MemberInfo member : cluster.members()) {
      if (member.id() == memberId) {
        return member;
      }
    }
    return null;
  }
}
