package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.Space;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The empty record with which {@code etcdutl snapshot restore --bump-revision} advances the
 * revision. etcd treats it as a version of a key with an empty name, which no compaction removes,
 * so it is included in all of that etcd's hashes. A store copied from etcd notes the position of
 * the record to return the same hashes, and so does {@link Store#raiseRevision}, whose store may be
 * sent to etcd. A store restored by Balsa itself never included it.
 */
public final class RevisionBump {

  private static final byte[] NOTE = "balsaBump".getBytes(StandardCharsets.US_ASCII);

  private RevisionBump() {}

  /**
   * Notes the newest such record.
   *
   * @param revisionKey its key in the history
   */
  public static void note(Batch batch, byte[] revisionKey) {
    batch.put(Space.META, NOTE, revisionKey);
  }

  /** The key of the noted record; null if there is none. */
  static byte[] in(Backend backend) {
    return backend.get(Space.META, NOTE);
  }

  /** The key of the noted record in a snapshot; null if there is none. */
  static byte[] in(BackendSnapshot moment) {
    return moment.get(Space.META, NOTE);
  }

  /** Whether a record of {@link Space#META} is that note. */
  static boolean isNote(byte[] name) {
    return Arrays.equals(name, NOTE);
  }
}
