package dev.balsa.server.state.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.platform.env.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RevisionTimesTest {

  private static final long START = 1_800_000_000L;

  private record FixedClock(long second) implements Clock {
    @Override
    public long nanoTime() {
      return second * 1_000_000_000L;
    }

    @Override
    public long wallMillis() {
      return second * 1_000;
    }
  }

  /** A member's store and its recorded times, with a clock that the test sets. */
  private static final class Member implements Clock {
    private final Backend backend = new MemoryBackend();
    private final int maxMarks;
    private Store store;
    private RevisionTimeRecorder keeper;
    private long second = START;
    private long index;

    Member(int maxMarks) {
      this.maxMarks = maxMarks;
      open();
    }

    private void open() {
      store = Store.open(backend, StoreConfig.DEFAULT);
      keeper = new RevisionTimeRecorder(store, this, maxMarks);
    }

    /** Applies entries; the first one has the time. */
    void write(int count) {
      store.beginBatch();
      for (int i = 0; i < count; i++) {
        byte[] data = i == 0 ? EntryTime.with(new byte[0], second) : new byte[0];
        keeper.entry(1, data);
        store.apply(Op.Put.of(new byte[] {1}, new byte[] {2}));
        keeper.wrote(store.revision(), null);
      }
      store.commitBatch(++index, 1);
    }

    void compact(long revision) {
      store.beginBatch();
      store.compact(revision);
      store.commitBatch(++index, 1);
    }

    RevisionTimes times() {
      return keeper.times();
    }

    long storedBytes() {
      long[] bytes = {0};
      backend.scan(
          Space.META,
          null,
          null,
          (name, value) -> {
            if (new String(name, java.nio.charset.StandardCharsets.ISO_8859_1)
                .startsWith("balsaTimes")) {
              bytes[0] += name.length + value.length;
            }
            return true;
          });
      return bytes[0];
    }

    @Override
    public long nanoTime() {
      return second * 1_000_000_000L;
    }

    @Override
    public long wallMillis() {
      return second * 1_000;
    }
  }

  @Test
  void mapsTimesAndRevisionsBothWaysAcrossRestartsAndCompactions() {
    for (long seed = 1; seed <= 8; seed++) {
      Random random = new Random(seed);
      Member member = new Member(RevisionTimeRecorder.MAX_MARKS);
      List<Long> seconds =
          new ArrayList<>(List.of(0L, 0L)); // of revisions 0 and 1, the empty store
      long compacted = 0;
      for (int step = 0; step < 400; step++) {
        member.second += random.nextInt(4) == 0 ? random.nextInt(5_000) : random.nextInt(3);
        int count = 1 + random.nextInt(5);
        member.write(count);
        for (int i = 0; i < count; i++) {
          seconds.add(member.second);
        }
        if (random.nextInt(40) == 0) {
          compacted += random.nextInt((int) (member.store.revision() - compacted));
          if (compacted > member.store.scheduledCompactRevision()) {
            member.compact(compacted);
          }
        }
        if (random.nextInt(20) == 0) {
          member.open();
        }
      }
      for (int i = 0; i < 300; i++) {
        int revision =
            Math.max(2, (int) compacted)
                + random.nextInt(seconds.size() - Math.max(2, (int) compacted));
        String which = "seed " + seed + ", revision " + revision;
        assertEquals(
            Optional.of(Instant.ofEpochSecond(seconds.get(revision))),
            member.times().timeOf(revision),
            which);
        long moment = seconds.get(revision) + random.nextInt(3);
        assertEquals(current(seconds, moment), member.times().revisionAt(at(moment)), which);
      }
      assertEquals(Optional.empty(), member.times().timeOf(seconds.size()));
    }
  }

  /** The last revision that was written before this second. */
  private static long current(List<Long> seconds, long moment) {
    long found = 1;
    for (int revision = 2; revision < seconds.size(); revision++) {
      found = seconds.get(revision) < moment ? revision : found;
    }
    return found;
  }

  @Test
  void theErrorFromAWrongClockIsBoundedByItsOffsetAndDuration() {
    for (long seed = 1; seed <= 100; seed++) {
      Random random = new Random(seed);
      int from = 500 + random.nextInt(500);
      int length = 1 + random.nextInt(400);
      int error = random.nextInt(1_600) - 800;
      int end = from + length + 1 + random.nextInt(1_000);
      RevisionTimes times = new RevisionTimes(new FixedClock(START + end));
      for (int second = 0; second < end; second++) {
        boolean wrong = second >= from && second < from + length;
        times.add(2 + second, START + second + (wrong ? error : 0));
      }
      for (int i = 0; i < 100; i++) {
        int moment = random.nextInt(end);
        long revision = times.revisionAt(at(START + moment));
        long off = Math.abs(revision - (moment + 1));
        assertTrue(
            off <= Math.min(Math.abs(error), length) + 1,
            "seed "
                + seed
                + ": "
                + error
                + " s off for "
                + length
                + " s: "
                + off
                + " s at "
                + moment);
      }
    }
  }

  @Test
  void revisionsFromBeforeTimeTrackingHaveNoTime() {
    Member member = new Member(RevisionTimeRecorder.MAX_MARKS);
    member.store.beginBatch();
    member.store.apply(Op.Put.of(new byte[] {1}, new byte[] {2}));
    member.store.apply(new Op.Delete(KeyRange.single(new byte[] {1}), false));
    member.store.commitBatch(++member.index, 1);
    member.open();
    assertEquals(0, member.times().revisionAt(at(START)));
    member.write(1);
    assertEquals(Optional.empty(), member.times().timeOf(3));
    assertEquals(0, member.times().revisionAt(at(START - 1)));
    assertEquals(3, member.times().revisionAt(at(START)));
    assertEquals(Optional.of(at(START)), member.times().since());
  }

  @Test
  void usesTheLocalClockIfTheLogHasNoTimestamps() {
    Member member = new Member(RevisionTimeRecorder.MAX_MARKS);
    member.write(1);
    member.second += 100;
    member.store.beginBatch();
    member.keeper.entry(2, new byte[0]); // another term, whose leader runs an older release
    member.store.apply(Op.Put.of(new byte[] {1}, new byte[] {2}));
    member.keeper.wrote(member.store.revision(), null);
    member.store.commitBatch(++member.index, 2);
    assertEquals(Optional.of(at(START + 100)), member.times().timeOf(3));
  }

  @Test
  void aSecondOfWritingTakesAFewBytesAndTheirNumberIsBounded() {
    Member member = new Member(1_024);
    for (int i = 1; i <= 1_000; i++) {
      member.second++;
      member.write(20);
    }
    assertTrue(member.storedBytes() <= 4 * 1_000, member.storedBytes() + " bytes");
    for (int i = 0; i < 10_000; i++) {
      member.second++;
      member.write(1);
    }
    assertTrue(member.storedBytes() <= 4 * 1_024, member.storedBytes() + " bytes");
    member.open();
    long now = member.second;
    long newest = member.store.revision();
    assertEquals(newest - 401, member.times().revisionAt(at(now - 400)), "a recent moment");
    long off = member.times().revisionAt(at(START + 501)) - (1 + 20 * 500);
    assertTrue(Math.abs(off) <= 20 * 512, "an old moment, " + off + " revisions off");
    member.compact(newest - 10);
    for (int i = 0; i < 200; i++) {
      member.second++;
      member.write(1);
    }
    assertTrue(member.storedBytes() <= 4 * 400, member.storedBytes() + " bytes when compacted");
  }

  private static Instant at(long second) {
    return Instant.ofEpochSecond(second);
  }
}
