package dev.balsa.server.state.history;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.platform.env.Clock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Records the times and users of revisions while entries are applied, and stores both beside the
 * key space. Apply thread only; every call except {@link #reload} happens inside the store's open
 * batch.
 *
 * <pre>
 *   meta   balsaTimes                           term and second of the last time in the log, 8 B each
 *          balsaTimes | first revision (8 B)    marks, see {@link TimeMarkStore}: seconds since 1970
 *          balsaTimesFrom                       second and revision at which a move from etcd was finished
 * </pre>
 */
public final class RevisionTimeRecorder {

  /** Enough for three days with writes in every second. */
  static final int MAX_MARKS = 1 << 18;

  private static final String NAME = "balsaTimes";
  private static final byte[] LOGGED_TIME_KEY = NAME.getBytes(StandardCharsets.US_ASCII);
  private static final byte[] FROM = (NAME + "From").getBytes(StandardCharsets.US_ASCII);
  private static final long MILLIS_PER_SECOND = 1_000;

  private final Store store;
  private final Clock clock;
  private final int maxMarks;
  private final boolean beganWithEtcd;
  private final TimeMarkStore records;
  private final RevisionAuthors writers;
  private final RevisionTimes times;

  private boolean moveFinished;

  private long loggedTerm;

  private long loggedSecond;

  /** The time of the entry being applied; 0 if the log has none for its term. */
  private long second;

  public RevisionTimeRecorder(Store store, Clock clock) {
    this(store, clock, false);
  }

  /**
   * @param beganWithEtcd whether the log has no times until {@link #moveFinished} is called
   */
  public RevisionTimeRecorder(Store store, Clock clock, boolean beganWithEtcd) {
    this(store, clock, MAX_MARKS, beganWithEtcd);
  }

  RevisionTimeRecorder(Store store, Clock clock, int maxMarks) {
    this(store, clock, maxMarks, false);
  }

  private RevisionTimeRecorder(Store store, Clock clock, int maxMarks, boolean beganWithEtcd) {
    this.beganWithEtcd = beganWithEtcd;
    this.store = store;
    this.clock = clock;
    this.maxMarks = maxMarks;
    this.records = new TimeMarkStore(store, NAME);
    this.writers = new RevisionAuthors(store, maxMarks);
    this.times = new RevisionTimes(clock, writers::of);
    reload();
  }

  /** The recorded times. */
  public RevisionTimes times() {
    return times;
  }

  /** Reloads everything after the store was replaced by a snapshot of another member's store. */
  public void reload() {
    byte[] logged = store.getAux(Space.META, LOGGED_TIME_KEY);
    loggedTerm = logged == null ? 0 : ByteBuffer.wrap(logged).getLong();
    loggedSecond = logged == null ? 0 : ByteBuffer.wrap(logged).getLong(Long.BYTES);
    writers.reload();
    times.replace(records.load(), store.revision());
    loadMove();
  }

  private void loadMove() {
    byte[] from = store.getAux(Space.META, FROM);
    moveFinished = from != null;
    times.setMove(
        beganWithEtcd && !moveFinished,
        moveFinished
            ? new RevisionTimes.MoveFinish(
                ByteBuffer.wrap(from).getLong(), ByteBuffer.wrap(from).getLong(Long.BYTES))
            : null);
  }

  /**
   * Called when the current entry has finished a move from etcd. Drops the earlier marks, which
   * differ from member to member. Only the first call has an effect.
   */
  public void moveFinished(long revision) {
    if (!moveFinished) {
      records.replace(TimeMarks.NONE);
      times.replace(TimeMarks.NONE, revision);
      byte[] from = ByteBuffer.allocate(2 * Long.BYTES).putLong(second).putLong(revision).array();
      store.putAux(Space.META, FROM, from);
      loadMove();
    }
  }

  /** Called before an entry is applied. */
  public void entry(long term, byte[] data) {
    long logged = EntryTime.of(data);
    if (logged != 0) {
      loggedTerm = term;
      loggedSecond = logged;
      byte[] record = ByteBuffer.allocate(2 * Long.BYTES).putLong(term).putLong(logged).array();
      store.putAux(Space.META, LOGGED_TIME_KEY, record);
    }
    // A new leader may add a few entries without a time before it has applied the finish.
    second = term == loggedTerm || moveFinished ? loggedSecond : 0;
  }

  /** The term of the last time in the log. */
  public long loggedTerm() {
    return loggedTerm;
  }

  /**
   * The end of the last second in the log, in milliseconds since 1970; 0 if there is none. By their
   * leader's clock, the entries of {@link #loggedTerm} so far were made before it.
   */
  public long loggedMillis() {
    return loggedSecond == 0 ? 0 : (loggedSecond + 1) * MILLIS_PER_SECOND;
  }

  /**
   * Called when that entry has written a revision.
   *
   * @param data the entry's data if authentication is on, else null
   */
  public void wrote(long revision, byte[] data) {
    wroteAtUnknownTime(revision, data);
    long at = second == 0 ? clock.wallMillis() / MILLIS_PER_SECOND : second;
    if (times.add(revision, at) && records.keepLast(times.marks())) {
      forget();
    }
  }

  /** Like {@link #wrote}, but records only the user. */
  public void wroteAtUnknownTime(long revision, byte[] data) {
    writers.wrote(revision, data == null ? "" : RevisionAuthors.userOf(data));
  }

  /** Removes records of compacted revisions; if too many are left, thins out the older half. */
  private void forget() {
    TimeMarks marks = records.withoutBefore(store.scheduledCompactRevision(), times.marks());
    if (marks.size() >= maxMarks) {
      marks = marks.thinned(marks.size() / 2);
      records.replace(marks);
    }
    times.replace(marks, store.revision());
  }
}
