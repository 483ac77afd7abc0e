package dev.balsa.mvcc;

import dev.balsa.mvcc.MvccException.Kind;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.Space;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The store's metadata in {@link Space#META}; the first four records have etcd's names and formats.
 *
 * <pre>
 *   consistent_index       8 B BE           index of the last applied entry
 *   term                   8 B BE           its term
 *   scheduledCompactRev    17 B, a revision compaction revision
 *   finishedCompactRev     17 B, a revision all versions compacted at this revision are removed
 *   balsaFormat            text             version of this format, "1"; "2" if encrypted
 *   balsaRemoving          17 B, a revision removal for this compaction has begun; this member only
 *   balsaState             3 x 8 B BE       current revision, running state hash, checksum of live versions
 *   balsaBump              17 B, a revision see RevisionBump
 *   balsaTimes...          the server's     times of revisions
 * </pre>
 */
final class Meta {

  private static final byte[] CONSISTENT_INDEX = name("consistent_index");
  private static final byte[] TERM = name("term");
  private static final byte[] SCHEDULED = name("scheduledCompactRev");
  private static final byte[] FINISHED = name("finishedCompactRev");
  private static final byte[] REMOVING = name("balsaRemoving");
  private static final byte[] FORMAT = name("balsaFormat");
  private static final byte[] STATE = name("balsaState");
  private static final byte[] TIMES = name("balsaTimes");

  private static final int FORMAT_VERSION = 1;

  /** The version that an encrypted store shows without its key. */
  private static final int ENCRYPTED_FORMAT_VERSION = 2;

  private static final int STATE_BYTES = 3 * Long.BYTES;

  /** No compaction revision: every revision, however small, can be read. */
  static final long NEVER = -1;

  private final Backend backend;

  Meta(Backend backend) {
    this.backend = backend;
  }

  private static byte[] name(String name) {
    return name.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Rejects a newer format. Returns whether the backend contains a format version: an empty one
   * does not, nor does one with data copied from etcd.
   */
  boolean checkFormat() {
    byte[] stored = backend.get(Space.META, FORMAT);
    if (stored == null) {
      return false;
    }
    String text = new String(stored, StandardCharsets.US_ASCII);
    if (!text.matches("[1-9][0-9]{0,8}")) {
      throw damaged(FORMAT);
    }
    if (Integer.parseInt(text) == ENCRYPTED_FORMAT_VERSION) {
      throw new MvccException(
          Kind.NEWER_FORMAT, "the data is encrypted, but no encryption key was given");
    }
    if (Integer.parseInt(text) > FORMAT_VERSION) {
      throw new MvccException(
          Kind.NEWER_FORMAT,
          "the data has format version "
              + text
              + "; this release supports up to "
              + FORMAT_VERSION);
    }
    return true;
  }

  long appliedIndex() {
    return number(CONSISTENT_INDEX);
  }

  long appliedTerm() {
    return number(TERM);
  }

  long scheduledCompactRevision() {
    return revision(SCHEDULED);
  }

  long finishedCompactRevision() {
    return revision(FINISHED);
  }

  /** No version above this revision has been removed. */
  long removingCompactRevision() {
    return Math.max(revision(REMOVING), finishedCompactRevision());
  }

  /** The revision after the last batch; 0 if none was recorded. */
  long recordedRevision() {
    return state(0);
  }

  long stateHash() {
    return state(Long.BYTES);
  }

  /** See {@link KeyIndex#liveSum()}. */
  long liveSum() {
    return state(2 * Long.BYTES);
  }

  static void putFormat(Batch batch) {
    batch.put(Space.META, FORMAT, name(Integer.toString(FORMAT_VERSION)));
  }

  static void putApplied(Batch batch, long index, long term) {
    batch.put(Space.META, CONSISTENT_INDEX, bytes(index));
    batch.put(Space.META, TERM, bytes(term));
  }

  static void putState(Batch batch, long revision, long hash, long liveSum) {
    byte[] state = new byte[STATE_BYTES];
    ByteBuffer.wrap(state).putLong(revision).putLong(hash).putLong(liveSum);
    batch.put(Space.META, STATE, state);
  }

  static void putScheduled(Batch batch, long revision) {
    batch.put(Space.META, SCHEDULED, RevisionKey.of(revision, 0, false));
  }

  static void putFinished(Batch batch, long revision) {
    batch.put(Space.META, FINISHED, RevisionKey.of(revision, 0, false));
  }

  static void putRemoving(Batch batch, long revision) {
    batch.put(Space.META, REMOVING, RevisionKey.of(revision, 0, false));
  }

  /** Whether a record of this space is excluded from etcd's hash over everything. */
  static boolean differsByMember(byte[] name) {
    return Arrays.equals(name, CONSISTENT_INDEX)
        || Arrays.equals(name, TERM)
        || Arrays.equals(name, REMOVING)
        || Arrays.equals(name, STATE)
        || RevisionBump.isNote(name)
        || Arrays.mismatch(name, TIMES) == TIMES.length
        || Arrays.equals(name, TIMES);
  }

  private static byte[] bytes(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  private long number(byte[] name) {
    byte[] stored = backend.get(Space.META, name);
    if (stored == null) {
      return 0;
    }
    if (stored.length != Long.BYTES) {
      throw damaged(name);
    }
    return ByteBuffer.wrap(stored).getLong();
  }

  private long revision(byte[] name) {
    byte[] stored = backend.get(Space.META, name);
    if (stored == null) {
      return NEVER;
    }
    if (!RevisionKey.isValid(stored)) {
      throw damaged(name);
    }
    return RevisionKey.main(stored);
  }

  private long state(int offset) {
    byte[] stored = backend.get(Space.META, STATE);
    if (stored == null) {
      return 0;
    }
    if (stored.length != STATE_BYTES) {
      throw damaged(STATE);
    }
    return ByteBuffer.wrap(stored).getLong(offset);
  }

  private static MvccException damaged(byte[] name) {
    return new MvccException(
        Kind.CORRUPT,
        "the metadata record " + new String(name, StandardCharsets.US_ASCII) + " is damaged");
  }
}
