package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.List;

/** Collects the framed versions of a page without copying them. Not thread-safe. */
final class ListParts {

  /** Field 2, length delimited. */
  static final byte TAG = 0x12;

  private static final int MAX_HEAD_BYTES = 6;

  private final List<EncodedRange.Part> parts = new ArrayList<>();
  private final long maxBytes;
  private final boolean keeps;
  private long bytes;

  /**
   * @param maxBytes the page is full when it has reached this size
   * @param keeps false if only the length is needed
   */
  ListParts(long maxBytes, boolean keeps) {
    this.maxBytes = Math.max(1, maxBytes);
    this.keeps = keeps;
  }

  /** The length of a version with its frame. */
  static int framedSize(int length) {
    return 1 + ProtoEncoding.varintSize(length) + length;
  }

  /** Writes a framed version and returns the position after it. */
  static int putFramed(byte[] target, int position, byte[] wire) {
    int at = putHead(target, position, wire.length);
    System.arraycopy(wire, 0, target, at, wire.length);
    return at + wire.length;
  }

  /** Writes the tag and length of a version and returns the position after them. */
  static int putHead(byte[] target, int position, int length) {
    target[position] = TAG;
    return ProtoEncoding.putVarint(target, position + 1, length);
  }

  /** Adds one version. */
  void add(KeyValue kv) {
    byte[] head = new byte[MAX_HEAD_BYTES];
    add(head, 0, putHead(head, 0, kv.wire().length));
    add(kv.wire(), 0, kv.wire().length);
  }

  /** Adds framed versions. */
  void add(byte[] framed, int offset, int length) {
    if (length > 0 && keeps) {
      parts.add(new EncodedRange.Part(framed, offset, length));
    }
    bytes += length;
  }

  /** Counts a version of a page that is only measured. */
  void count(int length) {
    bytes += framedSize(length);
  }

  boolean keeps() {
    return keeps;
  }

  /** The bytes that the page still takes; 0 or less if it is full. */
  long room() {
    return maxBytes - bytes;
  }

  /** The total length so far. */
  long bytes() {
    return bytes;
  }

  List<EncodedRange.Part> parts() {
    return parts;
  }
}
