package dev.balsa.server.member.membership;

import dev.balsa.raft.ConfChangeType;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.state.apply.MemberProfile;
import dev.balsa.server.state.command.AutopilotProto.Change;
import java.util.List;
import java.util.function.LongSupplier;

/** Builds the log entries of membership changes. Thread-safe. */
public final class MembershipEntries {

  private static final int NO_LIMIT = -1;

  private final ClusterState cluster;
  private final EtcdMode etcdMode;
  private final int maxLearners;
  private final Clock clock;
  private final LongSupplier requestIds;

  /** Creates the entries of one member. */
  public MembershipEntries(
      ClusterState cluster,
      EtcdMode etcdMode,
      int maxLearners,
      Clock clock,
      LongSupplier requestIds) {
    this.cluster = cluster;
    this.etcdMode = etcdMode;
    this.maxLearners = maxLearners;
    this.clock = clock;
    this.requestIds = requestIds;
  }

  /** The autopilot's entry for a change; null if it is an operator's change. */
  public static Change.Builder automatic(MemberChange change) {
    return switch (change) {
      case MemberChange.Admit(long id, String name, var peerUrls, String zone, boolean ephemeral) ->
          Change.newBuilder()
              .setKind(Change.Kind.ADMIT)
              .setMember(id)
              .setName(name)
              .addAllPeerUrls(peerUrls)
              .setProfile(AutopilotCodec.toWire(id, MemberProfile.running(zone, true, ephemeral)));
      case MemberChange.Relocate(long id, var peerUrls) ->
          Change.newBuilder().setKind(Change.Kind.RELOCATE).setMember(id).addAllPeerUrls(peerUrls);
      case MemberChange.Add _,
          MemberChange.Update _,
          MemberChange.Promote _,
          MemberChange.Remove _ ->
          null;
    };
  }

  /** The entry for an operator's change, with a new request ID. */
  public ConfChangeCodec.Decoded entryFor(MemberChange change) {
    return switch (change) {
      case MemberChange.Add add -> {
        // A removed member's id cannot be used again, and the same URLs may come back within a
        // second.
        long now = clock.wallMillis();
        long any = MemberIds.memberId(add.peerUrls(), "", now);
        long id = add.observer() ? MemberIds.ofObserver(any) : MemberIds.ofOther(any);
        MemberInfo member = new MemberInfo(id, "", add.peerUrls(), List.of(), add.learner());
        yield add.learner()
            ? entry(ConfChangeType.ADD_LEARNER_NODE, member, false, learnerLimit(add))
            : entry(ConfChangeType.ADD_NODE, member, false, NO_LIMIT);
      }
      case MemberChange.Update(long id, List<String> urls) -> {
        MemberInfo member = new MemberInfo(id, "", urls, List.of(), false);
        yield entry(ConfChangeType.UPDATE_NODE, member, false, NO_LIMIT);
      }
      case MemberChange.Promote(long id, _) -> {
        MemberInfo member = new MemberInfo(id, "", List.of(), List.of(), false);
        yield entry(ConfChangeType.ADD_NODE, member, true, NO_LIMIT);
      }
      case MemberChange.Remove(long id) ->
          new ConfChangeCodec.Decoded(
              requestIds.getAsLong(), ConfChangeType.REMOVE_NODE, id, new byte[0]);
      case MemberChange.Admit _, MemberChange.Relocate _ ->
          throw new IllegalArgumentException("an automatic change: " + change);
    };
  }

  /**
   * The limit of learners that the entry carries. Observers do not count, unless etcd members may
   * be in the cluster: they apply their own limit to all learners.
   */
  private int learnerLimit(MemberChange.Add add) {
    if (etcdMode.isOn()) {
      return maxLearners;
    } else if (add.observer()) {
      return NO_LIMIT;
    }
    ClusterSnapshot now = cluster.snapshot();
    long observers = now.members().stream().filter(now.autopilot()::isObserver).count();
    return Math.toIntExact(maxLearners + observers);
  }

  private ConfChangeCodec.Decoded entry(
      ConfChangeType type, MemberInfo member, boolean promote, int limit) {
    byte[] context = MemberJson.encode(new MemberJson.Context(member, promote, limit));
    return new ConfChangeCodec.Decoded(requestIds.getAsLong(), type, member.id(), context);
  }
}
