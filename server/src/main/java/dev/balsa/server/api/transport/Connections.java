package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.FairSemaphore;
import dev.balsa.server.api.calls.MemoryPool;
import dev.balsa.server.api.calls.UnsentMessages;
import dev.balsa.server.platform.env.ConnectionLimit;
import dev.balsa.server.platform.env.RequestHeap;
import dev.balsa.server.platform.tls.RejectedConnections;

/**
 * Admits the connections of a client port, shares memory among them, and logs those that it
 * rejects. Thread-safe.
 */
final class Connections {
  /** One connection can then send all the writes that may be in progress at once. */
  private static final int USERS_HEAP_DIVISOR = 3;

  private static final int ANONYMOUS_HEAP_DIVISOR = 32;
  private static final int UNSENT_HEAP_DIVISOR = 4;

  /** The part of the memory for open calls that large requests may fill by taking turns. */
  private static final int TURNS_DIVISOR = 4;

  private static final int MIN_ANONYMOUS_BYTES = 4 << 20;

  /** An idle connection takes about a third of this. */
  private static final int HEAP_BYTES_PER_CONNECTION = 32 << 10;

  private final RejectedConnections rejected = new RejectedConnections("client");
  private final ConnectionLimit limit;
  private final CallAuthorizer authorizer;
  private final MemoryPool userMemory;
  private final MemoryPool anonymousMemory;
  private final MemoryPool unverifiedMemory;
  private final FairSemaphore userTurns;
  private final FairSemaphore anonymousTurns;
  private final UnsentMessages.Shared unsent;

  /**
   * @param authorizer null if the port takes no credentials
   */
  Connections(CallAuthorizer authorizer) {
    this(authorizer, Runtime.getRuntime().maxMemory(), RequestHeap.bytes());
  }

  Connections(CallAuthorizer authorizer, long heapBytes) {
    this(authorizer, heapBytes, heapBytes);
  }

  private Connections(CallAuthorizer authorizer, long heapBytes, long requestHeapBytes) {
    this.authorizer = authorizer;
    limit =
        ConnectionLimit.forClients(
            (int) Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_PER_CONNECTION));
    unsent = new UnsentMessages.Shared(heapBytes / UNSENT_HEAP_DIVISOR);
    userMemory = new MemoryPool(requestHeapBytes / USERS_HEAP_DIVISOR);
    unverifiedMemory = userMemory.half();
    userTurns = new FairSemaphore(userMemory.maxBytes() / TURNS_DIVISOR);
    anonymousTurns = new FairSemaphore(unverifiedMemory.maxBytes() / TURNS_DIVISOR);
    anonymousMemory =
        new MemoryPool(Math.max(MIN_ANONYMOUS_BYTES, heapBytes / ANONYMOUS_HEAP_DIVISOR));
  }

  CallAuthorizer authorizer() {
    return authorizer;
  }

  UnsentMessages.Shared unsent() {
    return unsent;
  }

  MemoryPool userMemory() {
    return userMemory;
  }

  /** For log-ins, and for calls with a token that this member cannot verify yet. */
  MemoryPool unverifiedMemory() {
    return unverifiedMemory;
  }

  /** The bytes of the {@link LargeRequests} that have their turn. */
  FairSemaphore turns(boolean anonymous) {
    return anonymous ? anonymousTurns : userTurns;
  }

  MemoryPool anonymousMemory() {
    return anonymousMemory;
  }

  /**
   * Counts a new connection; false if it has to be closed at once. {@link #release} must follow in
   * both cases.
   */
  boolean admit() {
    return limit.admit();
  }

  /** The log of connections that use a protocol which their port does not serve. */
  RejectedConnections rejected() {
    return rejected;
  }

  void release() {
    limit.release();
  }
}
