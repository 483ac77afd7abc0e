package dev.balsa.server.state.history;

import dev.balsa.server.platform.env.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * Maps times to revisions and back, to the second. One thread adds revisions, any thread may query.
 *
 * <p>A second means its beginning: a write at 09:30:15 is not yet visible at 09:30:15. So the time
 * that the history shows for a mistake is the time to go back to.
 */
public final class RevisionTimes {

  private static final long MILLIS_PER_SECOND = 1_000;

  /** The plausible marks at a given time, cached for when the marks are not ordered. */
  private record Believed(TimeMarks of, long now, TimeMarks marks) {}

  /** The second and the current revision at which a move from etcd was finished. */
  record MoveFinish(long second, long revision) {}

  private final Clock clock;
  private final LongFunction<Optional<String>> writers;
  private final AtomicLong newest = new AtomicLong();
  private volatile TimeMarks marks = TimeMarks.NONE;

  /** Whether the marks only say when this member applied a revision, which may be much later. */
  private volatile boolean moveUnfinished;

  /** Null unless the cluster has finished a move from etcd. */
  private volatile MoveFinish finish;

  private volatile Believed plausible = new Believed(TimeMarks.NONE, 0, TimeMarks.NONE);

  /**
   * @param clock used to detect marks in the future
   */
  public RevisionTimes(Clock clock) {
    this(clock, revision -> Optional.empty());
  }

  /**
   * @param writers returns the user who wrote a revision
   */
  RevisionTimes(Clock clock, LongFunction<Optional<String>> writers) {
    this.clock = clock;
    this.writers = writers;
  }

  /**
   * Adds a revision; must be called for each one, in order.
   *
   * @param epochSecond the time of the revision, in seconds since 1970
   * @return whether it was the first one of its second
   */
  public boolean add(long revision, long epochSecond) {
    TimeMarks known = marks;
    boolean first = known.size() == 0 || known.number(known.size() - 1) != epochSecond;
    if (first) {
      marks = known.with(revision, epochSecond);
    }
    newest.lazySet(revision);
    return first;
  }

  /**
   * The revision that was current at this moment; the newest one if nothing was written since. 0 if
   * the moment is before the first known time.
   */
  public long revisionAt(Instant moment) {
    return moveUnfinished ? 0 : revisionNotAfter(moment);
  }

  /** Whether no times are known because the cluster's move from etcd is unfinished. */
  public boolean isMoveUnfinished() {
    return moveUnfinished;
  }

  /** Like {@link #revisionAt}, but during a move from etcd it may return an older revision. */
  long revisionNotAfter(Instant moment) {
    MoveFinish moved = finish;
    if (moved != null && moment.getEpochSecond() <= moved.second()) {
      return 0;
    }
    TimeMarks known = plausible();
    int next = known.atOrAfter(moment.getEpochSecond());
    if (known.size() == 0) {
      return newest.get() <= firstDated(moved) ? newest.get() : 0;
    }
    if (next == known.size()) {
      return newest.get();
    }
    long revision = known.revision(next) - 1;
    boolean isKnown =
        next > 0 || revision <= firstDated(moved) || known.number(0) == moment.getEpochSecond();
    return isKnown ? revision : 0;
  }

  /** The revision after which every revision has had a mark. */
  private static long firstDated(MoveFinish moved) {
    return moved == null ? 1 : moved.revision();
  }

  /**
   * When a revision was written; empty if that is not known, or the revision does not exist yet.
   */
  public Optional<Instant> timeOf(long revision) {
    TimeMarks known = moveUnfinished ? TimeMarks.NONE : plausible();
    int at = known.upTo(revision);
    return at < 0 || revision > newest.get()
        ? Optional.empty()
        : Optional.of(Instant.ofEpochSecond(known.number(at)));
  }

  /** The user who wrote a revision; empty if that is not known, or authentication was off. */
  public Optional<String> userOf(long revision) {
    return writers.apply(revision);
  }

  /**
   * The earliest moment for which {@link #revisionAt} has an answer; empty if no times are known.
   */
  public Optional<Instant> since() {
    MoveFinish moved = finish;
    TimeMarks known = moveUnfinished ? TimeMarks.NONE : plausible();
    if (moved != null && (known.size() == 0 || known.revision(0) == moved.revision() + 1)) {
      return Optional.of(Instant.ofEpochSecond(moved.second() + 1));
    }
    return known.size() == 0
        ? Optional.empty()
        : Optional.of(Instant.ofEpochSecond(known.number(0)));
  }

  /** The current time, by the clock that is used to check the marks. */
  public Instant now() {
    return Instant.ofEpochMilli(clock.wallMillis());
  }

  private TimeMarks plausible() {
    TimeMarks all = marks;
    if (all.isOrdered()) {
      return all;
    }
    long now = clock.wallMillis() / MILLIS_PER_SECOND;
    Believed last = plausible;
    if (last.of() != all || last.now() != now) {
      last = new Believed(all, now, all.plausible(now));
      plausible = last;
    }
    return last.marks();
  }

  // ---- For the recorder of the marks, on the thread that adds revisions.

  TimeMarks marks() {
    return marks;
  }

  void setMove(boolean unfinished, MoveFinish finished) {
    finish = finished;
    moveUnfinished = unfinished;
  }

  void replace(TimeMarks next, long newestRevision) {
    marks = next;
    newest.set(newestRevision);
  }
}
