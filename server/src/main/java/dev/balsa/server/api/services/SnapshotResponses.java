package dev.balsa.server.api.services;

import dev.balsa.mvcc.bolt.BoltWriter;
import dev.balsa.server.api.calls.ReplyLoop;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.api.wire.MessageBatch;
import dev.balsa.server.api.wire.SnapshotBlob;
import dev.balsa.server.platform.env.Clock;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Sends the messages of a snapshot, and keeps the call alive. A bbolt file has its size in the
 * first page, so a large store is read for minutes before that is complete, but proxies close a
 * call that is silent for 60 s. The bytes before the size are therefore sent one by one meanwhile.
 * Empty messages are the last resort, because their JSON lacks the field that scripts read.
 * Thread-safe.
 */
final class SnapshotResponses {

  private static final long TIMER_NANOS = 1_000_000_000L;
  private static final long PROGRESS_NANOS = 5 * TIMER_NANOS;
  private static final long MAX_SILENCE_NANOS = 45 * TIMER_NANOS;

  /**
   * Slightly less than etcd's 32 KiB, so that a whole message fits into that size. For a larger
   * one, Go's gRPC client clears a buffer of 1 MiB.
   */
  static final int BLOB_BYTES = 31 << 10;

  private final StreamCall call;
  private final Clock clock;
  private final byte[] version;
  private final byte[] prefix = BoltWriter.commonPrefix();

  // ---- Guarded by this.

  private final MessageBatch batch = new MessageBatch();
  private long sentNanos;

  private long totalBytes;
  private long sentBytes;

  /** The bytes that were sent ahead of the first {@link #sendContent}, which skips them. */
  private int aheadBytes;

  SnapshotResponses(StreamCall call, Clock clock, String version, long minBytes) {
    this.call = call;
    this.clock = clock;
    this.version = version.getBytes(StandardCharsets.UTF_8);
    this.sentNanos = clock.nanoTime();
    this.totalBytes = minBytes;
  }

  /** Keeps the call alive from its event loop, if it has one: background threads may be busy. */
  void startTimer() {
    repeat(call.loop(), call.whileOpen(this::keepAlive));
  }

  /** Static, because the timer must not keep the buffers of a call that has ended. */
  private static void repeat(ReplyLoop loop, Supplier<Runnable> whileOpen) {
    Runnable step = whileOpen.get();
    if (step != null) {
      loop.runLater(() -> repeat(loop, whileOpen), TIMER_NANOS);
      step.run();
    }
  }

  /** Sets the size of the file as far as it is known. */
  synchronized void measured(long bytes) {
    totalBytes = bytes;
    keepAlive();
  }

  private synchronized void keepAlive() {
    long silence = call.isReady() ? clock.nanoTime() - sentNanos : 0;
    if (silence >= PROGRESS_NANOS && sentBytes < prefix.length) {
      sentBytes++;
      send(prefix, aheadBytes++, 1);
    } else if (silence >= MAX_SILENCE_NANOS && sentBytes < totalBytes) {
      send(prefix, 0, 0);
    }
  }

  /** Sends the next pages of the file; the caller may reuse the array. */
  synchronized void sendContent(byte[] bytes, int count) {
    batch.clear();
    for (int at = aheadBytes; at < count; at += BLOB_BYTES) {
      int length = Math.min(BLOB_BYTES, count - at);
      sentBytes += length;
      aheadBytes = 0;
      if (call.acceptsBatches()) {
        batch.add(new SnapshotBlob(totalBytes - sentBytes, bytes, at, length, version));
      } else {
        send(bytes, at, length);
      }
    }
    if (batch.messages() > 0) {
      sentNanos = clock.nanoTime();
      call.send(batch);
    }
  }

  synchronized void sendChecksum(byte[] sha256) {
    send(sha256, 0, sha256.length);
  }

  /** Sends a copy, because the call may keep the message. */
  private void send(byte[] bytes, int offset, int length) {
    sentNanos = clock.nanoTime();
    byte[] blob = Arrays.copyOfRange(bytes, offset, offset + length);
    call.send(new SnapshotBlob(totalBytes - sentBytes, blob, 0, length, version));
  }
}
