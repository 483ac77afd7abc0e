package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.FairSemaphore;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Lets the large requests of a connection take turns with those of its port. Until its turn, a
 * request stays with its client, so a burst takes a bounded part of the {@link ConnectionMemory}
 * and is not refused. For the connection's event loop.
 *
 * <p>A turn lasts until the call ends. So that nobody waits for a stalled client or for a lock, it
 * also ends after a second without data, or after five in all; the request goes on without it.
 */
final class LargeRequests {
  private static final int MAX_TURN_SECONDS = 5;

  private final ConnectionMemory memory;
  private final Channel channel;

  /** A connection takes at most half of the turns. Created with its first large request. */
  private FairSemaphore share;

  LargeRequests(ConnectionMemory memory, Channel channel) {
    this.memory = memory;
    this.channel = channel;
  }

  /** Runs a step in a later task, when the missing bytes of a request may be read. */
  Turn await(long missingBytes, Runnable read) {
    FairSemaphore port = memory.turns();
    if (share == null) {
      share = new FairSemaphore(port.capacity() / 2);
    }
    long weight = Math.min(missingBytes, share.capacity());
    Turn turn = new Turn(share.permit(weight), port.permit(weight), missingBytes, read);
    turn.ofConnection.acquire(() -> turn.ofPort.acquire(turn::granted));
    return turn;
  }

  /** The turn of one request. */
  final class Turn {
    private final FairSemaphore.Permit ofConnection;
    private final FairSemaphore.Permit ofPort;
    private final Runnable read;
    private long missingBytes;
    private long missingAtCheck;
    private int seconds;
    private boolean ended;

    /** Null until the turn begins. */
    private Future<?> timer;

    private Turn(
        FairSemaphore.Permit ofConnection,
        FairSemaphore.Permit ofPort,
        long missingBytes,
        Runnable read) {
      this.ofConnection = ofConnection;
      this.ofPort = ofPort;
      this.missingBytes = missingBytes;
      this.read = read;
    }

    /** Any thread. */
    private void granted() {
      try {
        new ConnectionTasks(channel).execute(this::begin);
      } catch (RejectedExecutionException closed) {
        ofPort.release();
      }
    }

    private void begin() {
      if (!ended) {
        missingAtCheck = missingBytes;
        timer = channel.eventLoop().scheduleWithFixedDelay(this::check, 1, 1, TimeUnit.SECONDS);
        read.run();
      }
    }

    private void check() {
      if (++seconds == MAX_TURN_SECONDS || (missingBytes > 0 && missingBytes == missingAtCheck)) {
        end();
      }
      missingAtCheck = missingBytes;
    }

    boolean isWaiting() {
      return timer == null && !ended;
    }

    long missingBytes() {
      return Math.max(0, missingBytes);
    }

    void arrived(int bytes) {
      missingBytes -= bytes;
    }

    /** The request is complete, perhaps with fewer bytes than were expected. */
    void allArrived() {
      missingBytes = 0;
    }

    /** Ends the turn, or the wait for it. Idempotent. */
    void end() {
      ended = true;
      if (timer != null) {
        timer.cancel(false);
      }
      ofPort.release();
      ofConnection.release();
    }
  }
}
