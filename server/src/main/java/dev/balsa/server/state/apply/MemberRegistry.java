package dev.balsa.server.state.apply;

import dev.balsa.raft.Members;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The current and removed members, with etcd's rules for changes: the member list without its
 * store. Not thread-safe.
 *
 * <p>A membership change is checked only after it is in the log, and may be refused then. So the
 * members at an index do not follow from the configuration entries alone: the entries must be
 * checked one by one, starting from a known list.
 */
public final class MemberRegistry {

  private final TreeMap<Long, MemberInfo> members = new TreeMap<>(Long::compareUnsigned);
  private final TreeSet<Long> removed = new TreeSet<>(Long::compareUnsigned);
  private AutopilotState autopilot = AutopilotState.OFF;

  MemberRegistry() {}

  /** The members in a snapshot of the cluster's state. */
  public static MemberRegistry of(ClusterSnapshot facts) {
    MemberRegistry registry = new MemberRegistry();
    facts.members().forEach(registry::put);
    registry.removed.addAll(facts.removed());
    registry.autopilot = facts.autopilot();
    return registry;
  }

  /** The members, sorted by id, unsigned. */
  public List<MemberInfo> members() {
    return List.copyOf(members.values());
  }

  /** Ids of removed members, sorted, unsigned. */
  public List<Long> removed() {
    return List.copyOf(removed);
  }

  /** The ids of the voters, sorted, unsigned. */
  public List<Long> voters() {
    return members.keySet().stream().filter(this::isVoter).toList();
  }

  /** The record of the autopilot. */
  public AutopilotState autopilot() {
    return autopilot;
  }

  /**
   * Whether the members' settings may raise the number of voters. A number of unknown source does
   * so only in a cluster that has never had a second member: there, one voter is no one's choice.
   */
  public boolean votersFollowSettings() {
    return switch (autopilot.source()) {
      case SETTINGS -> true;
      case OPERATOR -> false;
      case SHRINK -> members.size() == 1;
      case UNKNOWN -> autopilot.voters() == 1 && members.size() == 1 && removed.isEmpty();
    };
  }

  void setAutopilot(AutopilotState next) {
    autopilot = next;
  }

  boolean isRemoved(long id) {
    return removed.contains(id);
  }

  /** The member with that id; null if there is none. */
  MemberInfo get(long id) {
    return members.get(id);
  }

  /** Whether that member votes; false if it does not exist. */
  public boolean isVoter(long id) {
    return contains(id) && !members.get(id).learner();
  }

  /** Whether there is a member with that id. */
  public boolean contains(long id) {
    return members.containsKey(id);
  }

  /** Raft's configuration with these members; a joint one while two of them swap roles. */
  public Members configuration() {
    List<Long> voters = new ArrayList<>();
    List<Long> learners = new ArrayList<>();
    for (MemberInfo member : members.values()) {
      (member.learner() ? learners : voters).add(member.id());
    }
    if (!autopilot.isSwapping()) {
      return new Members(voters, learners, List.of(), List.of(), false);
    }
    Long promoted = autopilot.swap().promoted();
    Long demoted = autopilot.swap().demoted();
    List<Long> outgoing = new ArrayList<>(voters);
    outgoing.remove(promoted);
    outgoing.add(demoted);
    learners.remove(demoted);
    return new Members(voters, learners, outgoing, List.of(demoted), true);
  }

  void clear() {
    members.clear();
    removed.clear();
  }

  void put(MemberInfo member) {
    members.put(member.id(), member);
  }

  /** Sets the name and client URLs of a member, unless it has been removed. */
  public void setAttributes(long id, String name, List<String> clientUrls) {
    members.computeIfPresent(
        id, (key, old) -> new MemberInfo(id, name, old.peerUrls(), clientUrls, old.learner()));
  }

  void remove(long id) {
    members.remove(id);
    removed.add(id);
    autopilot = autopilot.withoutProfile(id);
  }

  void putRemoved(long id) {
    removed.add(id);
  }

  /**
   * Applies a change if the rules allow it, just as its entry will be applied after this list.
   *
   * @return the reason if it was refused and has no effect; null if it was applied
   */
  public EtcdError take(ConfChangeCodec.Decoded change) {
    return take(change, ApplyRules.OWN);
  }

  /** The same by the rules of a log, which may limit the number of learners. */
  public EtcdError take(ConfChangeCodec.Decoded change, ApplyRules rules) {
    MemberJson.Context context = rules.withLearnerLimit(change.subject());
    EtcdError refused = check(change, context);
    if (refused == null) {
      apply(change, context);
    }
    return refused;
  }

  /**
   * Checks a membership change by etcd's rules for applying it.
   *
   * @return the reason to refuse it; null if it is allowed
   */
  EtcdError check(ConfChangeCodec.Decoded change, MemberJson.Context context) {
    long id = change.memberId();
    if (removed.contains(id)) {
      return EtcdError.MEMBER_NOT_FOUND;
    }
    return switch (change.type()) {
      case ADD_NODE, ADD_LEARNER_NODE -> checkAdd(id, context);
      case REMOVE_NODE -> checkRemove(id);
      case UPDATE_NODE -> checkUpdate(id, context.member());
    };
  }

  private EtcdError checkAdd(long id, MemberJson.Context context) {
    if (context.promote()) {
      MemberInfo member = members.get(id);
      if (member == null) {
        return EtcdError.MEMBER_NOT_FOUND;
      }
      return member.learner() ? null : EtcdError.MEMBER_NOT_LEARNER;
    }
    if (members.containsKey(id)) {
      return EtcdError.MEMBER_EXIST;
    }
    if (anotherHas(id, context.member().peerUrls())) {
      return EtcdError.PEER_URL_EXIST;
    }
    boolean tooMany =
        context.member().learner()
            && context.maxLearners() >= 0
            && members.values().stream().filter(MemberInfo::learner).count()
                >= context.maxLearners();
    return tooMany ? EtcdError.TOO_MANY_LEARNERS : null;
  }

  /** The last voter cannot be removed: without it nothing could be committed any more. */
  private EtcdError checkRemove(long id) {
    if (!members.containsKey(id)) {
      return EtcdError.MEMBER_NOT_FOUND;
    }
    boolean votersLeft =
        members.values().stream().anyMatch(member -> !member.learner() && member.id() != id);
    return votersLeft ? null : EtcdError.MEMBER_NOT_ENOUGH_STARTED;
  }

  private EtcdError checkUpdate(long id, MemberInfo wanted) {
    if (!members.containsKey(id)) {
      return EtcdError.MEMBER_NOT_FOUND;
    }
    return anotherHas(id, wanted.peerUrls()) ? EtcdError.PEER_URL_EXIST : null;
  }

  private boolean anotherHas(long id, List<String> peerUrls) {
    for (MemberInfo member : members.values()) {
      if (member.id() != id && member.peerUrls().stream().anyMatch(peerUrls::contains)) {
        return true;
      }
    }
    return false;
  }

  /** Applies a membership change that {@link #check} allowed. */
  void apply(ConfChangeCodec.Decoded change, MemberJson.Context context) {
    long id = change.memberId();
    MemberInfo old = members.get(id);
    switch (change.type()) {
      case ADD_NODE, ADD_LEARNER_NODE ->
          put(context.promote() ? old.withLearner(false) : context.member());
      case REMOVE_NODE -> remove(id);
      case UPDATE_NODE -> put(old.withPeerUrls(context.member().peerUrls()));
    }
  }
}
