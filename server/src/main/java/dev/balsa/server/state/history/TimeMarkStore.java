package dev.balsa.server.state.history;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.platform.logging.Log;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Stores marks beside the key space. Apply thread only; every call except {@link #load} happens
 * inside the store's open batch.
 *
 * <pre>
 *   meta   name | first revision (8 B)    64 marks: the differences of number and revision
 *                                         from the previous mark, as varints
 * </pre>
 */
final class TimeMarkStore {

  /** The most marks in one record. A record is rewritten with each new mark. */
  static final int RECORD_MARKS = 64;

  private static final Log LOG = Log.of(TimeMarkStore.class);

  /** A record in the store. */
  private record Stored(long firstRevision, int marks) {}

  private final Store store;
  private final byte[] name;

  /** Oldest first; the last one is filled until it has {@link #RECORD_MARKS} marks. */
  private final ArrayDeque<Stored> records = new ArrayDeque<>();

  TimeMarkStore(Store store, String name) {
    this.store = store;
    this.name = name.getBytes(StandardCharsets.US_ASCII);
  }

  /** Loads all stored marks. */
  TimeMarks load() {
    records.clear();
    TimeMarks[] marks = {TimeMarks.NONE};
    store.scanAux(
        Space.META,
        (key, value) -> {
          if (key.length == name.length + Long.BYTES && Arrays.mismatch(key, name) == name.length) {
            marks[0] = read(marks[0], ByteBuffer.wrap(key).getLong(name.length), value);
          }
          return true;
        });
    return marks[0];
  }

  private TimeMarks read(TimeMarks before, long firstRevision, byte[] value) {
    TimeMarks all = before;
    CodedInputStream in = CodedInputStream.newInstance(value);
    long revision = firstRevision;
    long number = 0;
    try {
      while (!in.isAtEnd()) {
        number += in.readSInt64();
        revision += in.readUInt64();
        all = all.with(revision, number);
      }
    } catch (IOException e) {
      LOG.warn("failed to decode a record of revision metadata", e, "from", firstRevision);
    }
    records.add(new Stored(firstRevision, all.size() - before.size()));
    return all;
  }

  /**
   * Stores the last of these marks; the others are stored already. Returns whether its record is
   * full now.
   */
  boolean keepLast(TimeMarks marks) {
    long revision = marks.revision(marks.size() - 1);
    boolean begins = records.isEmpty() || records.getLast().marks() == RECORD_MARKS;
    Stored last = begins ? new Stored(revision, 0) : records.removeLast();
    int count = last.marks() + 1;
    records.add(new Stored(last.firstRevision(), count));
    write(marks, marks.size() - count, marks.size());
    return count == RECORD_MARKS;
  }

  private void write(TimeMarks marks, int from, int to) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (int i = from; i < to; i++) {
        out.writeSInt64NoTag(marks.number(i) - (i == from ? 0 : marks.number(i - 1)));
        out.writeUInt64NoTag(marks.revision(i) - marks.revision(i == from ? i : i - 1));
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write to a byte array", e);
    }
    store.putAux(Space.META, key(marks.revision(from)), bytes.toByteArray());
  }

  private byte[] key(long firstRevision) {
    return ByteBuffer.allocate(name.length + Long.BYTES).put(name).putLong(firstRevision).array();
  }

  /** Removes records that only concern revisions before this one. */
  TimeMarks withoutBefore(long revision, TimeMarks marks) {
    int removed = 0;
    while (records.size() > 1) {
      Stored first = records.removeFirst();
      if (records.getFirst().firstRevision() > revision) {
        records.addFirst(first);
        break;
      }
      store.deleteAux(Space.META, key(first.firstRevision()));
      removed += first.marks();
    }
    return removed == 0 ? marks : marks.after(removed);
  }

  /** Replaces all stored marks by these. */
  void replace(TimeMarks marks) {
    records.forEach(record -> store.deleteAux(Space.META, key(record.firstRevision())));
    records.clear();
    for (int from = 0; from < marks.size(); from += RECORD_MARKS) {
      int to = Math.min(marks.size(), from + RECORD_MARKS);
      write(marks, from, to);
      records.add(new Stored(marks.revision(from), to - from));
    }
  }
}
