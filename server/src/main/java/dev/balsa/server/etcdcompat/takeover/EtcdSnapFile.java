package dev.balsa.server.etcdcompat.takeover;

import com.google.protobuf.ByteString;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.state.command.RaftProto;
import dev.balsa.server.state.command.SnapProto;
import java.io.IOException;
import java.util.zip.CRC32C;

/**
 * Reads and writes etcd's snapshot file {@code TERM-INDEX.snap}, which holds the cluster's members,
 * for the conversion of a data directory from etcd and back.
 */
final class EtcdSnapFile {

  private EtcdSnapFile() {}

  /** The name of the file for a mark. */
  static String name(SnapshotMetadata mark) {
    return "%016x-%016x.snap".formatted(mark.term(), mark.index());
  }

  /** The name of a store that was received from the leader and is not in use yet. */
  static String receivedStore(SnapshotMetadata mark) {
    return "%016x.snap.db".formatted(mark.index());
  }

  static byte[] write(SnapshotMetadata mark, byte[] members) {
    ByteString data = EtcdSnapshotCodec.toProto(mark, members).toByteString();
    return SnapProto.Snapshot.newBuilder().setCrc(crc(data)).setData(data).build().toByteArray();
  }

  /**
   * Decodes the members in a file.
   *
   * @throws IOException if it is damaged
   */
  static EtcdMemberTree.Content read(byte[] file) throws IOException {
    SnapProto.Snapshot content = SnapProto.Snapshot.parseFrom(file);
    ByteString data = content.getData();
    if (data.isEmpty() || content.getCrc() != crc(data)) {
      throw new IOException("checksum mismatch");
    }
    try {
      return EtcdMemberTree.read(RaftProto.Snapshot.parseFrom(data).getData().toByteArray());
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static int crc(ByteString data) {
    CRC32C crc = new CRC32C();
    crc.update(data.asReadOnlyByteBuffer());
    return (int) crc.getValue();
  }
}
