package dev.balsa.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.raft.ConfChange;
import dev.balsa.raft.ConfChange.MemberChange;
import dev.balsa.raft.ConfChangeType;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.AutopilotProto.ChangeEntry;
import dev.balsa.server.state.command.AutopilotProto.Profile;
import dev.balsa.server.state.command.AutopilotProto.Stored;
import dev.balsa.server.state.command.AutopilotProto.Update;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Encodes and decodes the autopilot's record and entries; see {@code autopilot.proto}.
 *
 * <p>Its membership changes are {@code CONF_CHANGE_V2} entries even if they change one member: a
 * release that does not know them stops there, instead of applying them by other rules.
 */
public final class AutopilotCodec {

  private AutopilotCodec() {}

  /** Encodes the data of a {@code CONF_CHANGE_V2} entry. */
  public static byte[] encode(Change change) {
    ChangeEntry.Builder entry = ChangeEntry.newBuilder().setContext(change);
    for (MemberChange each : forRaft(change).changes()) {
      entry.addChangesBuilder().setType(each.type().number()).setNodeId(each.memberId());
    }
    return entry.build().toByteArray();
  }

  /** Decodes the data of a {@code CONF_CHANGE_V2} entry that is not empty. */
  public static Change decodeChange(byte[] data) throws InvalidProtocolBufferException {
    Change change = ChangeEntry.parseFrom(data).getContext();
    if (change.getMember() == 0 || change.getKind() == Change.Kind.UNRECOGNIZED) {
      throw new InvalidProtocolBufferException(
          "unknown membership change; it may have been written by etcd or a newer release");
    }
    return change;
  }

  /** What a change means for Raft. */
  static ConfChange forRaft(Change change) {
    long id = change.getMember();
    return switch (change.getKind()) {
      case ADMIT, DEMOTE -> ConfChange.of(ConfChangeType.ADD_LEARNER_NODE, id);
      case PROMOTE -> ConfChange.of(ConfChangeType.ADD_NODE, id);
      case REMOVE, EVICT -> ConfChange.of(ConfChangeType.REMOVE_NODE, id);
      case RELOCATE, UNRECOGNIZED -> ConfChange.of(ConfChangeType.UPDATE_NODE, id);
      case SWAP ->
          new ConfChange(
              ConfChange.Transition.AUTO,
              List.of(
                  new MemberChange(ConfChangeType.ADD_NODE, id),
                  new MemberChange(ConfChangeType.ADD_LEARNER_NODE, change.getOther())));
    };
  }

  /** The update in a command of the kind {@link CommandKind#AUTOPILOT}; null in any other. */
  public static Update updateIn(InternalRaftRequest request) throws InvalidProtocolBufferException {
    var bodies =
        request
            .getUnknownFields()
            .getField(CommandKind.AUTOPILOT.fieldNumber())
            .getLengthDelimitedList();
    return bodies.isEmpty() ? null : Update.parseFrom(bodies.get(0));
  }

  /** Converts a profile to its protobuf form. */
  public static Profile toWire(long memberId, MemberProfile profile) {
    return Profile.newBuilder()
        .setMember(memberId)
        .setZone(profile.zone())
        .setManaged(profile.managed())
        .setEphemeral(profile.ephemeral())
        .setStage(Profile.Stage.valueOf(profile.stage().name()))
        .setReplaced(profile.replaced())
        .build();
  }

  static VoterSource fromWire(Stored.Source source) {
    return source == Stored.Source.UNRECOGNIZED
        ? VoterSource.UNKNOWN
        : VoterSource.valueOf(source.name());
  }

  static MemberProfile fromWire(Profile profile) {
    if (profile.getStage() == Profile.Stage.UNRECOGNIZED) {
      throw new IllegalArgumentException(
          "a member's profile has an unknown stage; it may have been written by a newer release");
    }
    return new MemberProfile(
        profile.getZone(),
        profile.getManaged(),
        profile.getEphemeral(),
        MemberProfile.Stage.valueOf(profile.getStage().name()),
        profile.getReplaced());
  }

  /** Encodes the record; the removed members are stored elsewhere. Empty if there is none. */
  static byte[] encodeState(AutopilotState state) {
    Stored.Builder out =
        Stored.newBuilder()
            .setEnabled(state.enabled())
            .setVoters(state.voters())
            .setSource(Stored.Source.valueOf(state.source().name()))
            .setPaused(state.paused())
            .setPromoted(state.swap().promoted())
            .setDemoted(state.swap().demoted());
    state.profiles().forEach((id, profile) -> out.addProfiles(toWire(id, profile)));
    return out.build().toByteArray();
  }

  /**
   * Decodes the record.
   *
   * @param bytes null if the store has none
   * @throws IllegalArgumentException if it is damaged
   */
  static AutopilotState decodeState(byte[] bytes) {
    if (bytes == null) {
      return AutopilotState.OFF;
    }
    Stored in;
    try {
      in = Stored.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the autopilot's record is damaged", e);
    }
    TreeMap<Long, MemberProfile> profiles = new TreeMap<>();
    in.getProfilesList().forEach(profile -> profiles.put(profile.getMember(), fromWire(profile)));
    var swap = new AutopilotState.Swap(in.getPromoted(), in.getDemoted());
    return new AutopilotState(
        in.getEnabled(),
        in.getVoters(),
        fromWire(in.getSource()),
        in.getPaused(),
        profiles,
        swap,
        Set.of());
  }

  /**
   * The record of a restored cluster, given that of its backup: the number of voters and its
   * source.
   *
   * @param alwaysAlone whether the backup shows that its cluster has never had a second member; a
   *     restore drops that evidence for {@link MemberRegistry#votersFollowSettings}
   */
  public static byte[] restored(byte[] record, boolean alwaysAlone) {
    AutopilotState state = decodeState(record).restored();
    boolean unchosen = alwaysAlone && state.voters() == 1 && state.source() == VoterSource.UNKNOWN;
    return encodeState(unchosen ? state.withSource(VoterSource.SETTINGS) : state);
  }
}
