package dev.balsa.server.etcdcompat.takeover;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.state.apply.ProtoBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes {@code raftpb.Snapshot}: a snapshot's position in the log, and the members
 * there.
 *
 * <pre>
 *   1 data       the members again, see EtcdMemberTree
 *   2 metadata   1 Raft's configuration, 2 index, 3 term
 * </pre>
 */
public final class EtcdSnapshotCodec {

  private EtcdSnapshotCodec() {}

  /**
   * Encodes a snapshot.
   *
   * @param data the members in the form that older releases need
   */
  public static byte[] write(SnapshotMetadata mark, byte[] data) {
    return ProtoBytes.of(
        out -> {
          out.writeByteArray(1, data);
          out.writeByteArray(2, ProtoBytes.of(metadata -> writeMetadata(mark, metadata)));
        });
  }

  private static void writeMetadata(SnapshotMetadata mark, CodedOutputStream out)
      throws IOException {
    out.writeByteArray(1, ProtoBytes.of(members -> writeMembers(mark.members(), members)));
    out.writeUInt64(2, mark.index());
    out.writeUInt64(3, mark.term());
  }

  private static void writeMembers(Members members, CodedOutputStream out) throws IOException {
    List<List<Long>> lists =
        List.of(
            members.voters(), members.learners(), members.votersOutgoing(), members.learnersNext());
    for (int i = 0; i < lists.size(); i++) {
      for (long id : lists.get(i)) {
        out.writeUInt64(1 + i, id);
      }
    }
    out.writeBool(5, members.autoLeave());
  }

  /** Decodes a snapshot's position in the log and its members. */
  public static SnapshotMetadata read(byte[] snapshot) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(snapshot);
    SnapshotMetadata mark = SnapshotMetadata.EMPTY;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == 2) {
        mark = readMetadata(in.readByteArray());
      } else {
        in.skipField(tag);
      }
    }
    return mark;
  }

  /** Decodes the {@code data} of a snapshot. */
  static byte[] readData(byte[] snapshot) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(snapshot);
    byte[] data = {};
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == 1) {
        data = in.readByteArray();
      } else {
        in.skipField(tag);
      }
    }
    return data;
  }

  private static SnapshotMetadata readMetadata(byte[] metadata) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(metadata);
    Members members = Members.NONE;
    long index = 0;
    long term = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> members = readMembers(in.readByteArray());
        case 2 -> index = in.readUInt64();
        case 3 -> term = in.readUInt64();
        default -> in.skipField(tag);
      }
    }
    return new SnapshotMetadata(index, term, members);
  }

  private static Members readMembers(byte[] state) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(state);
    List<List<Long>> lists =
        List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    boolean autoLeave = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = WireFormat.getTagFieldNumber(tag);
      switch (field) {
        case 1, 2, 3, 4 -> lists.get(field - 1).add(in.readUInt64());
        case 5 -> autoLeave = in.readBool();
        default -> in.skipField(tag);
      }
    }
    return new Members(lists.get(0), lists.get(1), lists.get(2), lists.get(3), autoLeave);
  }
}
