package dev.balsa.server.state.apply;

import dev.balsa.raft.ConfChange;
import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.AutopilotProto.Update;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Applies the autopilot's entries to a member list.
 *
 * <p>The leader decides on a state that may have changed when its entry is applied. So a decision
 * names the voters that it was made for, and has no effect on others. The autopilot never removes a
 * voter: it demotes it first.
 */
public record AutopilotRules(MemberRegistry registry) {

  /** The change for Raft if an entry leaves its configuration as it is. */
  private static final ConfChange NO_CHANGE = ConfChange.of(ConfChangeType.UPDATE_NODE, 0);

  /**
   * The result of a {@code CONF_CHANGE_V2} entry.
   *
   * @param error why it had no effect; null if it was applied
   */
  record Verdict(long requestId, long memberId, ConfChange forRaft, EtcdError error) {}

  /** Applies any entry if it is one of the autopilot, to foresee the member list after it. */
  public void take(Entry entry) throws IOException {
    if (entry.type() == EntryType.CONF_CHANGE_V2) {
      take(entry.data());
    } else if (entry.type() == EntryType.NORMAL && CommandKind.AUTOPILOT.begins(entry.data())) {
      update(AutopilotCodec.updateIn(CommandCodec.decode(entry.data())));
    }
  }

  /**
   * Applies the data of a {@code CONF_CHANGE_V2} entry; an empty one ends a swap.
   *
   * @throws IOException if the entry is not one of the autopilot
   */
  Verdict take(byte[] data) throws IOException {
    if (data.length == 0 && state().isSwapping()) {
      registry.setAutopilot(state().withSwap(AutopilotState.Swap.NONE));
      return new Verdict(0, 0, ConfChange.LEAVE_JOINT, null);
    }
    Change change = AutopilotCodec.decodeChange(data);
    EtcdError error = check(change);
    boolean repeated = change.getKind() == Change.Kind.ADMIT && member(change) != null;
    if (error != null || repeated) {
      return new Verdict(change.getRequestId(), change.getMember(), NO_CHANGE, error);
    }
    apply(change);
    return new Verdict(
        change.getRequestId(), change.getMember(), AutopilotCodec.forRaft(change), null);
  }

  private EtcdError check(Change change) {
    MemberInfo member = member(change);
    if (!state().enabled() && change.getKind() != Change.Kind.EVICT) {
      return EtcdError.NOT_CAPABLE;
    } else if (change.getKind() == Change.Kind.ADMIT && !registry.isRemoved(change.getMember())) {
      return member == null || member.name().equals(change.getName())
          ? null
          : EtcdError.MEMBER_EXIST;
    } else if (member == null) {
      return EtcdError.MEMBER_NOT_FOUND;
    }
    boolean eligible = member.learner() && state().profile(member.id()).isEligible();
    boolean votersLeft = member.learner() || registry.voters().size() > 1;
    boolean allowed =
        switch (change.getKind()) {
          case ADMIT, RELOCATE, UNRECOGNIZED -> true;
          case PROMOTE -> isUpToDate(change) && eligible;
          case SWAP -> isUpToDate(change) && eligible && registry.isVoter(change.getOther());
          case DEMOTE -> isUpToDate(change) && !member.learner() && votersLeft;
          case REMOVE -> isUpToDate(change) && member.learner();
          case EVICT -> votersLeft;
        };
    return allowed ? null : EtcdError.UNHEALTHY;
  }

  private boolean isUpToDate(Change decision) {
    return !state().paused()
        && decision.getExpectedNumber() == state().voters()
        && decision.getExpectedVotersList().equals(registry.voters());
  }

  private void apply(Change change) {
    long id = change.getMember();
    switch (change.getKind()) {
      case ADMIT -> admit(change);
      case RELOCATE -> registry.put(member(change).withPeerUrls(change.getPeerUrlsList()));
      case PROMOTE -> setLearner(id, false);
      case DEMOTE -> setLearner(id, true);
      case SWAP -> {
        setLearner(id, false);
        setLearner(change.getOther(), true);
        registry.setAutopilot(state().withSwap(new AutopilotState.Swap(id, change.getOther())));
      }
      case REMOVE, EVICT -> {
        registry.remove(id);
        registry.setAutopilot(state().withRemoved(Set.of(id)));
      }
      case UNRECOGNIZED -> throw new IllegalArgumentException("unknown change: " + change);
    }
  }

  /**
   * A member with the newcomer's name or address keeps its role, because it may only be slow. If it
   * runs, it clears the mark by publishing its profile.
   */
  private void admit(Change change) {
    if (registry.votersFollowSettings()) { // a second member ends the evidence for that
      registry.setAutopilot(state().withSource(VoterSource.SETTINGS));
    }
    List<String> urls = change.getPeerUrlsList();
    for (MemberInfo old : registry.members()) {
      boolean sameName = old.isStarted() && old.name().equals(change.getName());
      if (sameName || !Collections.disjoint(old.peerUrls(), urls)) {
        setProfile(old.id(), state().profile(old.id()).asReplaced());
      }
    }
    registry.put(new MemberInfo(change.getMember(), change.getName(), urls, List.of(), true));
    setProfile(change.getMember(), AutopilotCodec.fromWire(change.getProfile()));
  }

  /** Applies a command of the kind {@link CommandKind#AUTOPILOT}. */
  void update(Update update) {
    AutopilotState now = state();
    switch (update.getActionCase()) {
      case ENABLE -> enable(update.getEnable());
      case DISABLE -> registry.setAutopilot(now.withSettings(false, 0, false));
      case SET_VOTERS ->
          registry.setAutopilot(
              now.withSettings(now.enabled(), update.getSetVoters(), now.paused())
                  .withSource(sourceOf(update)));
      case SET_PAUSED ->
          registry.setAutopilot(
              now.withSettings(
                  now.enabled(), now.voters(), now.enabled() && update.getSetPaused()));
      case PUBLISH ->
          setProfile(update.getPublish().getMember(), AutopilotCodec.fromWire(update.getPublish()));
      case RELEASE -> update.getRelease().getMembersList().forEach(this::release);
      case ACTION_NOT_SET ->
          throw new IllegalStateException(
              "log entry has an unknown command; it may have been written by a newer release");
    }
  }

  private static VoterSource sourceOf(Update setVoters) {
    VoterSource named = AutopilotCodec.fromWire(setVoters.getSource());
    return named == VoterSource.UNKNOWN ? VoterSource.OPERATOR : named;
  }

  /** All voters run with {@code --balsa-join} at this point, or it would not be proposed. */
  private void enable(int voters) {
    if (!state().enabled()) {
      // The number of a backup stays, unless it is known to follow the settings.
      boolean stays =
          state().voters() > 0
              && state().source() != VoterSource.SETTINGS
              && state().source() != VoterSource.SHRINK;
      registry.setAutopilot(
          state()
              .withSettings(true, voters, false)
              .withSource(stays ? VoterSource.OPERATOR : VoterSource.SETTINGS));
      registry.voters().forEach(id -> setProfile(id, MemberProfile.running("", true, false)));
    }
  }

  private void release(long id) {
    if (state().profile(id).isStopping()) {
      setProfile(id, state().profile(id).at(MemberProfile.Stage.RELEASED));
    }
  }

  private void setProfile(long id, MemberProfile profile) {
    if (state().enabled() && registry.contains(id)) {
      registry.setAutopilot(state().withProfile(id, profile));
    }
  }

  private void setLearner(long id, boolean learner) {
    registry.put(registry.get(id).withLearner(learner));
  }

  private MemberInfo member(Change change) {
    return registry.get(change.getMember());
  }

  private AutopilotState state() {
    return registry.autopilot();
  }
}
