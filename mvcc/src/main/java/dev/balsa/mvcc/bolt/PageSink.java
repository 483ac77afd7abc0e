package dev.balsa.mvcc.bolt;

import java.nio.ByteBuffer;

/** Holds the pages of a file, which are encoded in place and in the order of their numbers. */
@FunctionalInterface
public interface PageSink {

  /** The next bytes of the file, all zero, as a buffer of that size. It is filled at once. */
  ByteBuffer append(int bytes);
}
