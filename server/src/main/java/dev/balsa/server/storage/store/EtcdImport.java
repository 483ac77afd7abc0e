package dev.balsa.server.storage.store;

import dev.balsa.mvcc.RevisionBump;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.mvcc.bolt.BoltCursor;
import dev.balsa.mvcc.bolt.BoltFile;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Copies etcd's store into an empty store of ours, record by record: both use the same records and
 * keys.
 */
final class EtcdImport {

  private static final int MAX_BATCH_BYTES = 1 << 20;

  /** The records of etcd's {@code meta} bucket that are copied: the compacted revisions. */
  private static final List<String> COMPACTION =
      List.of("scheduledCompactRev", "finishedCompactRev");

  private static final byte[] REMOVED = bytes("removed");

  private final BoltFile from;
  private final Backend to;
  private final LongConsumer progress;
  private final Batch batch = new Batch();
  private long records;

  /**
   * @param progress receives the number of copied records from time to time
   */
  EtcdImport(BoltFile from, Backend to, LongConsumer progress) {
    this.from = from;
    this.to = to;
    this.progress = progress;
  }

  /**
   * Copies everything, including the members in the file, but only those in the configuration:
   * after a restore with etcd 3.4, the file still has the members of the old cluster.
   *
   * @param at the file's position in the log, and the configuration there
   */
  void run(SnapshotMetadata at) throws IOException {
    run(at, null);
  }

  /**
   * Copies everything.
   *
   * @param members the members at that position and the cluster version; null to take them from the
   *     file
   */
  void run(SnapshotMetadata at, ClusterSnapshot members) throws IOException {
    Set<Space> others = EnumSet.allOf(Space.class);
    if (members != null) {
      others.removeAll(List.of(Space.MEMBERS, Space.MEMBERS_REMOVED));
    }
    for (Space space : others) {
      copy(space, at);
    }
    if (members != null) {
      put(members);
    }
    batch.put(Space.META, bytes("consistent_index"), number(at.index()));
    batch.put(Space.META, bytes("term"), number(at.term()));
    write();
    to.flush();
  }

  private void put(ClusterSnapshot cluster) {
    for (MemberInfo member : cluster.members()) {
      batch.put(Space.MEMBERS, bytes(Long.toHexString(member.id())), MemberJson.encode(member));
    }
    for (long id : cluster.removed()) {
      batch.put(Space.MEMBERS_REMOVED, bytes(Long.toHexString(id)), REMOVED);
    }
    if (cluster.version() != null) {
      batch.put(Space.CLUSTER, bytes("clusterVersion"), bytes(cluster.version()));
    }
  }

  private void copy(Space space, SnapshotMetadata at) throws IOException {
    String bucket = new String(space.bucketName(), StandardCharsets.US_ASCII);
    if (!from.buckets().contains(bucket)) {
      return; // older releases lack some buckets
    }
    BoltCursor cursor = from.cursor(bucket, null);
    while (cursor.next()) {
      if (counts(space, cursor.key(), at)) {
        byte[] value = cursor.value();
        batch.put(space, cursor.key(), value);
        records++;
        if (space == Space.KEY && value.length == 0) {
          RevisionBump.note(batch, cursor.key()); // each one replaces the previous one
        }
      }
      if (batch.sizeBytes() > MAX_BATCH_BYTES) {
        write();
        progress.accept(records);
      }
    }
  }

  private static boolean counts(Space space, byte[] key, SnapshotMetadata at) {
    String name = space == Space.META || space == Space.MEMBERS ? text(key) : "";
    return switch (space) {
      case META -> COMPACTION.contains(name);
      case MEMBERS -> at.members().equals(Members.NONE) || knows(at.members(), name);
      default -> true;
    };
  }

  private static boolean knows(Members configuration, String id) {
    long member = Long.parseUnsignedLong(id, 16);
    return configuration.voters().contains(member) || configuration.learners().contains(member);
  }

  private void write() {
    if (!batch.isEmpty()) {
      to.write(batch);
      batch.clear();
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.US_ASCII);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }
}
