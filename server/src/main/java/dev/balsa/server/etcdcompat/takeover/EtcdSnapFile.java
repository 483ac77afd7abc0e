package dev.balsa.server.etcdcompat.takeover;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.state.apply.ProtoBytes;
import java.io.IOException;
import java.util.zip.CRC32C;

/**
 * Reads and writes etcd's snapshot file {@code TERM-INDEX.snap}, which holds the cluster's members,
 * for the conversion of a data directory from etcd and back.
 *
 * <pre>
 *   1 crc    varint   CRC-32C of the data
 *   2 data   bytes    raftpb.Snapshot, see EtcdSnapshotCodec, with an EtcdMemberTree
 * </pre>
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
    byte[] data = EtcdSnapshotCodec.write(mark, members);
    return ProtoBytes.of(
        out -> {
          out.writeUInt32(1, crc(data));
          out.writeByteArray(2, data);
        });
  }

  /**
   * Decodes the members in a file.
   *
   * @throws IOException if it is damaged
   */
  static EtcdMemberTree.Content read(byte[] file) throws IOException {
    int crc = 0;
    byte[] data = {};
    CodedInputStream in = CodedInputStream.newInstance(file);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> crc = in.readUInt32();
        case 2 -> data = in.readByteArray();
        default -> in.skipField(tag);
      }
    }
    if (data.length == 0 || crc != crc(data)) {
      throw new IOException("its checksum is not that of its content");
    }
    try {
      return EtcdMemberTree.read(EtcdSnapshotCodec.readData(data));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static int crc(byte[] data) {
    CRC32C crc = new CRC32C();
    crc.update(data, 0, data.length);
    return (int) crc.getValue();
  }
}
