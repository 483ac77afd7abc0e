package dev.balsa.server.audit;

import dev.balsa.server.audit.JsonLine.Name;
import dev.balsa.server.audit.MessageShape.Field;
import dev.balsa.server.audit.MessageShape.Kind;

/**
 * Writes the loggable fields of an encoded request into a line. It does not use the generated
 * classes, which are slower and would decode the values too. Not thread-safe.
 *
 * <p>A malformed request, which the service refuses, is logged as far as it can be read.
 */
final class RequestReader {

  /** The maximum nesting of transactions; the service refuses deeper ones. */
  private static final int MAX_DEPTH = 200;

  /** The length of a description from which on further operations are left out. */
  private static final int MAX_BYTES = 3 << 20;

  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int BYTES = 2;
  private static final int FIXED32 = 5;

  private static final Name OPS = Name.of("ops");
  private static final Name KEY = Name.of("key");
  private static final Name RANGE_END = Name.of("range_end");
  private static final byte[] OP = JsonLine.ascii("{\"op\":\"");
  private static final byte[][] OPERATIONS = {
    null,
    JsonLine.ascii("range"),
    JsonLine.ascii("put"),
    JsonLine.ascii("delete"),
    JsonLine.ascii("txn")
  };
  private static final byte[] COMPARE = JsonLine.ascii("compare");
  private static final byte[] BRANCH = JsonLine.ascii(",\"branch\":\"");
  private static final byte[] THEN = JsonLine.ascii("success");
  private static final byte[] ELSE = JsonLine.ascii("failure");

  private final JsonLine line;
  private final KeyVisitor keys;

  private byte[] in;
  private int at;

  /** The length of the line from which on further operations are left out. */
  private int endOfRoom;

  private boolean writes;
  private boolean matches;
  private boolean namesKeys;

  /** The branches around the operation that is being written. */
  private final byte[][] branches = new byte[MAX_DEPTH + 1][];

  RequestReader(JsonLine line, KeyVisitor keys) {
    this.line = line;
    this.keys = keys;
  }

  /** Writes the fields of a message. */
  void write(MessageShape shape, byte[] message) {
    in = message;
    at = 0;
    endOfRoom = line.length() + MAX_BYTES;
    writes = false;
    matches = false;
    namesKeys = false;
    message(shape, message.length, 0);
  }

  /** Whether the last message was a transaction with writes. */
  boolean writes() {
    return writes;
  }

  /** Whether the last message refers to keys that pass the filter, or to no keys at all. */
  boolean matches() {
    return matches || !namesKeys;
  }

  private void message(MessageShape shape, int end, int depth) {
    int keyAt = 0;
    int keyBytes = -1;
    int endAt = 0;
    int endBytes = 0;
    int words = 0;
    int start = at;
    boolean operations = false;
    while (at < end) {
      long tag = varint(end);
      Field field = shape.at(tag >>> 3);
      int wire = (int) tag & 7;
      if (wire == VARINT) {
        long value = varint(end);
        if (field != null) {
          words |= 1 << field.number();
          number(field, value);
        }
      } else if (wire == BYTES) {
        int count = length(end);
        int next = at + count;
        if (field == null || count < 0) {
          at = count < 0 ? end : next;
          continue;
        }
        switch (field.kind()) {
          case KEY -> {
            keyAt = at;
            keyBytes = count;
          }
          case RANGE_END -> {
            endAt = at;
            endBytes = count;
          }
          case TEXT -> line.text(field.name(), in, at, count);
          case MESSAGE -> message(field.inner(), next, depth);
          case IF, THEN, ELSE -> {
            if (depth == 0 && !operations) {
              line.raw(OPS.text());
              line.raw('[');
              operations = true;
            }
            part(field.kind(), next, depth);
          }
          default -> {
            // a field of another type, or one that is written below
          }
        }
        at = next;
      } else if (wire == FIXED64 || wire == FIXED32) {
        at += wire == FIXED64 ? Long.BYTES : Integer.BYTES;
      } else {
        at = end;
      }
    }
    if (operations) {
      endList();
    }
    if (keyBytes >= 0) {
      range(keyAt, keyBytes, endAt, endBytes);
    }
    for (Field field : shape.alwaysWritten()) {
      if (field.kind() == Kind.WORD && (words & (1 << field.number())) == 0) {
        number(field, 0);
      } else if (field.kind() == Kind.TEXTS) {
        texts(field, start, end);
      }
    }
    at = end;
  }

  private void range(int keyAt, int keyBytes, int endAt, int endBytes) {
    line.text(KEY, in, keyAt, keyBytes);
    if (endBytes > 0) {
      line.text(RANGE_END, in, endAt, endBytes);
    }
    namesKeys = true;
    matches |= keys == KeyFilter.ALL || keys.visit(in, keyAt, keyBytes, endAt, endBytes);
  }

  private void number(Field field, long value) {
    switch (field.kind()) {
      case NUMBER -> line.number(field.name(), value);
      case FLAG -> line.flag(field.name(), value != 0);
      case LEASE -> {
        if (value != 0) {
          line.lease(field.name(), value);
        }
      }
      case MEMBER -> line.hex(field.name(), value, 1);
      case WORD -> {
        if (value >= 0 && value < field.words().length) {
          line.raw(field.name().text());
          line.raw('"');
          line.raw(field.words()[(int) value]);
          line.raw('"');
        } else {
          line.number(field.name(), value);
        }
      }
      default -> {
        // a field of another type: the service refuses or ignores it
      }
    }
  }

  private void texts(Field field, int start, int end) {
    at = start;
    line.raw(field.name().text());
    line.raw('[');
    while (at < end) {
      long tag = varint(end);
      int wire = (int) tag & 7;
      if (wire == BYTES) {
        int count = length(end);
        if (count < 0) {
          at = end;
        } else {
          if (tag >>> 3 == field.number()) {
            line.element(in, at, count);
          }
          at += count;
        }
      } else if (wire == VARINT) {
        varint(end);
      } else {
        at = wire == FIXED64 ? at + Long.BYTES : wire == FIXED32 ? at + Integer.BYTES : end;
      }
    }
    endList();
  }

  /** Writes a compare or an operation of a transaction as a JSON object. */
  private void part(Kind kind, int end, int depth) {
    if (isFull() || depth >= MAX_DEPTH) {
      leaveOut();
      return;
    }
    if (kind == Kind.IF) {
      begin(COMPARE, depth);
      message(RequestShapes.CONDITION, end, depth);
      line.raw('}');
      line.raw(',');
      return;
    }
    branches[depth] = kind == Kind.THEN ? THEN : ELSE;
    while (at < end && !isFull()) {
      long tag = varint(end);
      int count = (tag & 7) == BYTES ? length(end) : -1;
      if (count < 0) {
        at = end;
        return;
      }
      int next = at + count;
      int operation = (int) Math.min(tag >>> 3, OPERATIONS.length);
      if (operation == OPERATIONS.length - 1) {
        message(RequestShapes.TXN, next, depth + 1);
      } else if (operation > 0 && operation < OPERATIONS.length) {
        writes |= operation > 1;
        begin(OPERATIONS[operation], depth + 1);
        message(RequestShapes.OPERATIONS[operation], next, depth);
        line.raw('}');
        line.raw(',');
      }
      at = next;
    }
    if (at < end) {
      leaveOut();
    }
  }

  private boolean isFull() {
    return line.length() > endOfRoom || keys.hasEnough();
  }

  /** Notes that operations are left out. They may write, to any key, so the request is logged. */
  private void leaveOut() {
    writes = true;
    matches = true;
  }

  private void begin(byte[] operation, int depth) {
    line.raw(OP);
    line.raw(operation);
    line.raw('"');
    for (int i = 0; i < depth; i++) {
      if (i == 0) {
        line.raw(BRANCH);
      } else {
        line.raw('/');
      }
      line.raw(branches[i]);
    }
    if (depth > 0) {
      line.raw('"');
    }
  }

  private void endList() {
    if (line.array()[line.length() - 1] == ',') {
      line.truncate(line.length() - 1);
    }
    line.raw(']');
  }

  /** The length of a length-delimited field; negative if it would exceed the message. */
  private int length(int end) {
    long count = varint(end);
    return count < 0 || count > end - at ? -1 : (int) count;
  }

  private long varint(int end) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
      byte next = in[at++];
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    at = end;
    return -1;
  }
}
