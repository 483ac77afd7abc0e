package dev.balsa.server.etcdcompat.takeover;

import com.google.protobuf.ByteString;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.state.command.RaftProto;

/** Converts a snapshot's position in the log and its members to etcd's message, and back. */
public final class EtcdSnapshotCodec {

  private EtcdSnapshotCodec() {}

  /**
   * Converts a snapshot to etcd's message.
   *
   * @param data the members in the form that older releases need, see {@link EtcdMemberTree}
   */
  public static RaftProto.Snapshot toProto(SnapshotMetadata snapshot, byte[] data) {
    Members members = snapshot.members();
    return RaftProto.Snapshot.newBuilder()
        .setData(ByteString.copyFrom(data))
        .setMetadata(
            RaftProto.SnapshotMetadata.newBuilder()
                .setIndex(snapshot.index())
                .setTerm(snapshot.term())
                .setConfState(
                    RaftProto.ConfState.newBuilder()
                        .addAllVoters(members.voters())
                        .addAllLearners(members.learners())
                        .addAllVotersOutgoing(members.votersOutgoing())
                        .addAllLearnersNext(members.learnersNext())
                        .setAutoLeave(members.autoLeave())))
        .build();
  }

  /** Converts etcd's message to a snapshot's position in the log and its members. */
  public static SnapshotMetadata fromProto(RaftProto.Snapshot snapshot) {
    RaftProto.SnapshotMetadata metadata = snapshot.getMetadata();
    RaftProto.ConfState members = metadata.getConfState();
    return new SnapshotMetadata(
        metadata.getIndex(),
        metadata.getTerm(),
        new Members(
            members.getVotersList(),
            members.getLearnersList(),
            members.getVotersOutgoingList(),
            members.getLearnersNextList(),
            members.getAutoLeave()));
  }
}
