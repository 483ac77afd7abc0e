package dev.balsa.raft.node;

import java.util.concurrent.atomic.AtomicLong;

/** A connection from which commands come, and the commands of it that are in progress. */
public final class RequestSource {

  /** The commands that a member proposes by itself. They are never refused for a client's sake. */
  static final RequestSource MEMBER = new RequestSource("member", "member");

  private static final int COUNT_SHIFT = 40;
  private static final long BYTES_MASK = (1L << COUNT_SHIFT) - 1;

  private final Object connection;
  private final Object client;

  /** The number of commands in progress in the upper bits, their total size in the lower ones. */
  private final AtomicLong load = new AtomicLong();

  /**
   * Creates the source of one connection.
   *
   * @param connection sources with equal connections are equal
   * @param client equal for all connections of a client, which share its part of the capacity
   */
  public RequestSource(Object connection, Object client) {
    this.connection = connection;
    this.client = client;
  }

  /** Equal for all connections of a client. */
  public Object client() {
    return client;
  }

  /** Adds a command; returns the load with it. */
  long add(int sizeBytes) {
    return load.addAndGet((1L << COUNT_SHIFT) + sizeBytes);
  }

  void remove(int sizeBytes) {
    load.addAndGet(-(1L << COUNT_SHIFT) - sizeBytes);
  }

  static long requestsIn(long load) {
    return load >>> COUNT_SHIFT;
  }

  static long bytesIn(long load) {
    return load & BYTES_MASK;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RequestSource source && connection.equals(source.connection);
  }

  @Override
  public int hashCode() {
    return connection.hashCode();
  }
}
