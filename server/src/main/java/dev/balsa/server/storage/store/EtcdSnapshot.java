package dev.balsa.server.storage.store;

import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.state.apply.MemberRegistry;
import dev.balsa.server.storage.backup.StateFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A snapshot of this member's store for an etcd member: a bbolt file that is generated while it is
 * sent.
 */
public record EtcdSnapshot(StateFile file, SnapshotMetadata mark, ClusterSnapshot cluster)
    implements StoreLocation.Outgoing {

  private static final int RECORDS_PER_STEP = 10_000;

  /**
   * Creates a snapshot. Reads the whole store once to compute the size, which may take long.
   *
   * @param snapshot closed with the snapshot
   * @param version the version of the receiving etcd
   */
  public static EtcdSnapshot of(BackendSnapshot snapshot, String version) {
    StateFile file = new StateFile(snapshot, version);
    try {
      ClusterSnapshot cluster = clusterOf(snapshot);
      SnapshotMetadata mark =
          new SnapshotMetadata(
              number(snapshot, "consistent_index"),
              number(snapshot, "term"),
              MemberRegistry.of(cluster).configuration());
      boolean more = true;
      while (more) {
        more = file.measure(RECORDS_PER_STEP);
      }
      return new EtcdSnapshot(file, mark, cluster);
    } catch (RuntimeException | Error e) {
      file.close();
      throw e;
    }
  }

  private static ClusterSnapshot clusterOf(BackendSnapshot snapshot) {
    List<MemberInfo> members = new ArrayList<>();
    try (BackendSnapshot.Cursor cursor = snapshot.cursor(Space.MEMBERS)) {
      while (cursor.next()) {
        members.add(MemberJson.decode(cursor.value()).member());
      }
    }
    List<Long> removed = new ArrayList<>();
    try (BackendSnapshot.Cursor cursor = snapshot.cursor(Space.MEMBERS_REMOVED)) {
      while (cursor.next()) {
        removed.add(Long.parseUnsignedLong(new String(cursor.key(), StandardCharsets.UTF_8), 16));
      }
    }
    byte[] version = snapshot.get(Space.CLUSTER, bytes("clusterVersion"));
    return new ClusterSnapshot(
        members,
        removed,
        List.of(),
        version == null ? null : new String(version, StandardCharsets.UTF_8));
  }

  private static long number(BackendSnapshot snapshot, String name) {
    return ByteBuffer.wrap(snapshot.get(Space.META, bytes(name))).getLong();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public long sizeBytes() {
    return file.sizeBytes();
  }

  @Override
  public byte[] next(int maxBytes) {
    byte[] bytes = new byte[maxBytes];
    int count = file.read(bytes);
    return count == 0 ? null : Arrays.copyOf(bytes, count);
  }

  @Override
  public void close() {
    file.close();
  }
}
