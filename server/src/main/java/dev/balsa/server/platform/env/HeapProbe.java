package dev.balsa.server.platform.env;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/**
 * Finds out whether an {@link OutOfMemoryError} has passed. A server that runs out of memory while
 * it closes may keep its ports and file locks, and then cannot be started again in this JVM.
 */
public final class HeapProbe {

  private static final int BLOCKS = 64;
  private static final int BLOCK_BYTES = 64 << 10;

  /** A caller that closes a server must not hang on a heap that stays full. */
  private static final int MAX_WAIT_SECONDS = 30;

  private HeapProbe() {}

  /** Waits until {@link #hasRoom}, for half a minute at most; returns whether it has. */
  public static boolean awaitRoom() {
    boolean interrupted = false;
    boolean room = hasRoom();
    for (int i = 0; i < MAX_WAIT_SECONDS && !room; i++) {
      interrupted |= Thread.interrupted(); // or the thread would not pause
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      room = hasRoom();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return room;
  }

  /**
   * Runs the handler of a failure, and once more after {@link #awaitRoom} if it runs out of memory.
   *
   * @param handler must exist before the failure, because a new lambda needs memory
   */
  public static <T> void handle(BiConsumer<T, Throwable> handler, T subject, Throwable failure) {
    try {
      handler.accept(subject, failure);
    } catch (OutOfMemoryError full) {
      awaitRoom();
      handler.accept(subject, failure);
    }
  }

  /** Precedes the cleanup after a failed start, which needs memory, too. */
  public static void awaitRoomAfter(Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      awaitRoom();
    }
  }

  /** Whether a few megabytes can be allocated. The JVM's own figures count garbage as used. */
  public static boolean hasRoom() {
    try {
      return new byte[BLOCKS][BLOCK_BYTES].length == BLOCKS;
    } catch (OutOfMemoryError full) {
      return false;
    }
  }
}
