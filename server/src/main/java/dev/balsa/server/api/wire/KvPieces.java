package dev.balsa.server.api.wire;

import dev.balsa.mvcc.EncodedRange;
import dev.balsa.mvcc.OpResult;
import dev.balsa.mvcc.RangeCursor;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.mvcc.View;
import dev.balsa.server.api.audit.JsonLine;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.function.Function;

/**
 * A response of the KV service whose versions are read while it is sent. Its bytes are those of
 * {@link KvResponses}.
 *
 * <pre>
 *   | header, lengths | versions of a range ... | count, lengths | previous versions ... |
 *     known when measured    a cursor                                a cursor
 * </pre>
 */
final class KvPieces implements PiecewiseMessage {

  /** The bytes of versions that one step measures. */
  private static final int MEASURED_BYTES = 4 * PIECE_BYTES;

  /** The most bytes of the fields between two lists of versions, without a header. */
  private static final int FIELDS_BYTES = 32;

  /** What the read of one part of the result returns. */
  private record Measured(long bytes, boolean more, long count) {}

  private static final Measured NOTHING = new Measured(0, false, 0);

  /**
   * Bytes, and the versions that follow them.
   *
   * @param part of the result, whose versions these are; null for none
   * @param field the field of the versions
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record Section(byte[] head, OpResult part, int field) {}

  private final ResponseHeaderBytes header;
  private final ResultReader reader;
  private final long sortBytes;
  private final ArrayDeque<OpResult> unmeasured = new ArrayDeque<>();
  private final IdentityHashMap<OpResult, Measured> measured = new IdentityHashMap<>();
  private final ArrayDeque<Section> sections = new ArrayDeque<>();

  /** Of the part that is being measured or sent; null between two parts. */
  private RangeCursor cursor;

  /** What was read before the list turned out to be long; null once it is being sent. */
  private EncodedRange start;

  /** The versions of the start that have not been sent. */
  private final ArrayDeque<EncodedRange.Part> unsent = new ArrayDeque<>();

  private long unsentBytes;
  private long partBytes;
  private long allBytes;
  private long entries;

  /**
   * Takes ownership of the reader.
   *
   * @param start of a plain list, which is then not read again; null for none
   */
  KvPieces(ResponseHeaderBytes header, ResultReader reader, long sortBytes, EncodedRange start) {
    this.start = start;
    this.sortBytes = sortBytes;
    this.header = header;
    this.reader = reader;
    collect(reader.outline());
  }

  private void collect(OpResult part) {
    if (part instanceof OpResult.TxnResult txn) {
      txn.results().forEach(this::collect);
    } else {
      unmeasured.add(part);
    }
  }

  @Override
  public long measure(long maxBytes) {
    for (long end = allBytes + MEASURED_BYTES; !unmeasured.isEmpty(); ) {
      if (allBytes > maxBytes) {
        return allBytes;
      } else if (allBytes >= end) {
        return UNMEASURED;
      }
      measurePage(unmeasured.element());
    }
    WireOutput out = WireOutput.inMemory(FIELDS_BYTES);
    lay(header, reader.outline(), out);
    sections.add(new Section(out.toArray(), null, 0));
    return sizeOf(header, reader.outline());
  }

  private void measurePage(OpResult part) {
    if (cursor == null) {
      cursor = reader.unorderedCursor(part, sortBytes);
      if (start != null) {
        cursor.skip(start);
        partBytes = allBytes = start.bytes();
      }
    }
    if (cursor == null) {
      unmeasured.remove();
      return;
    }
    long bytes = read(view -> cursor.skip(view, PIECE_BYTES));
    partBytes += bytes;
    allBytes += bytes;
    if (cursor.isDone()) {
      measured.put(part, new Measured(partBytes, cursor.more(), read(cursor::count)));
      entries += cursor.keys();
      unmeasured.remove();
      cursor = null;
      partBytes = 0;
    }
  }

  private <T> T read(Function<View, T> step) {
    return PinnedReads.repeatable(() -> reader.read(step));
  }

  private long sizeOf(ResponseHeaderBytes own, OpResult part) {
    Measured read = measured.getOrDefault(part, NOTHING);
    long size = own.fieldSize() + read.bytes;
    switch (part) {
      case OpResult.TxnResult txn -> {
        size += WireOutput.numberSize(txn.succeeded() ? 1 : 0);
        for (OpResult inner : txn.results()) {
          size += WireOutput.bytesSize(WireOutput.bytesSize(sizeOf(headerOf(inner), inner)));
        }
      }
      case OpResult.DeleteResult delete -> size += WireOutput.numberSize(delete.deleted());
      case OpResult.RangeResult _ ->
          size += WireOutput.numberSize(read.more ? 1 : 0) + WireOutput.numberSize(read.count);
      case OpResult.PutResult _ -> {}
    }
    return size;
  }

  private static ResponseHeaderBytes headerOf(OpResult inner) {
    return ResponseHeaderBytes.inner(inner.revision());
  }

  /** Writes the fields of a part, and ends a section wherever versions belong. */
  private void lay(ResponseHeaderBytes own, OpResult part, WireOutput out) {
    out.reserve((int) own.fieldSize() + FIELDS_BYTES);
    own.writeField(out);
    switch (part) {
      case OpResult.TxnResult txn -> {
        out.flag(KvResponses.SUCCEEDED, txn.succeeded());
        for (OpResult inner : txn.results()) {
          long size = sizeOf(headerOf(inner), inner);
          out.reserve(FIELDS_BYTES);
          out.head(KvResponses.RESPONSES, WireOutput.bytesSize(size));
          out.head(KvResponses.fieldOf(inner), size);
          lay(headerOf(inner), inner, out);
        }
      }
      case OpResult.DeleteResult delete -> {
        out.number(KvResponses.DELETED, delete.deleted());
        versions(part, KvResponses.PREV_KVS, out);
      }
      case OpResult.PutResult _ -> versions(part, KvResponses.PREV_KV, out);
      case OpResult.RangeResult _ -> {
        versions(part, KvResponses.KVS, out);
        out.flag(KvResponses.MORE, measured.get(part).more);
        out.number(KvResponses.COUNT, measured.get(part).count);
      }
    }
  }

  private void versions(OpResult part, int field, WireOutput out) {
    if (measured.getOrDefault(part, NOTHING).bytes > 0) {
      sections.add(new Section(out.toArray(), part, field));
      out.cutTo(0);
    }
  }

  @Override
  public WireMessage next() {
    Slices piece = new Slices();
    while (piece.size() < PIECE_BYTES / 2 && !sections.isEmpty()) {
      Section section = sections.element();
      if (cursor == null) {
        piece.add(section.head);
        cursor = section.part == null ? null : reader.cursor(section.part, sortBytes);
        if (start != null) {
          cursor.skip(start);
          unsent.addAll(start.parts());
          unsentBytes = start.bytes();
          start = null;
        }
      }
      if (!unsent.isEmpty()) {
        unsentBytes -= unsent.element().length();
        piece.add(unsent.remove());
      } else if (cursor != null) {
        long room = PIECE_BYTES - piece.size();
        for (EncodedRange.Part versions :
            read(view -> cursor.next(view, section.field, Long.MAX_VALUE, room))) {
          piece.add(versions);
        }
      }
      if (cursor == null || cursor.isDone()) {
        cursor = null;
        sections.remove();
      }
    }
    return piece;
  }

  @Override
  public long entries() {
    return entries;
  }

  @Override
  public long memoryBytes() {
    return PiecewiseMessage.super.memoryBytes()
        + (reader.sorts() ? sortBytes : 0)
        + (start == null ? unsentBytes : start.bytes());
  }

  @Override
  public void dropReadAhead() {
    start = null;
  }

  @Override
  public void describe(JsonLine line) {
    KvResponses.of(header, reader.outline()).describe(line);
  }

  @Override
  public void close() {
    reader.close();
  }
}
