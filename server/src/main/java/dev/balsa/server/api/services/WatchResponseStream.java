package dev.balsa.server.api.services;

import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.ReadinessWait;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.api.wire.LargeWatchResponse;
import dev.balsa.server.api.wire.MessageBatch;
import dev.balsa.server.api.wire.WatchResponseMessage;
import dev.balsa.server.platform.metrics.MvccMetrics;
import dev.balsa.watch.EventBatch;
import dev.balsa.watch.LargeRevision;
import dev.balsa.watch.WatchMessage;
import dev.balsa.watch.WatchSink;
import java.util.ArrayDeque;

/**
 * Sends the messages of the watch hub to one stream. It gathers encoded messages until the hub
 * flushes, so that a change costs one pass through the transport, however many watchers of the
 * stream it concerns.
 *
 * <p>Used by the hub's thread only.
 */
final class WatchResponseStream implements WatchSink {

  /**
   * Gathered messages are sent at this size at the latest: large enough to save passes through the
   * transport, small enough that the transport's own limit, which does not count them, stays
   * effective.
   */
  private static final int MAX_GATHERED_BYTES = 32 << 10;

  private final StreamCall call;
  private final ApiContext context;
  private final SpareBatches spareBatches;
  private final Tally tally;

  /** The gathered messages; null if there are none. */
  private MessageBatch gathered;

  /** The header of the last message, which consecutive messages mostly share. */
  private byte[] headerField;

  private long headerRevision;

  private final Runnable onReady;
  private final ReadinessWait betweenFragments;

  /** Whether a large revision is being sent, also between two of its fragments. */
  private volatile boolean sendsLarge;

  /**
   * @param onReady runs on any thread when a large revision has been sent
   */
  WatchResponseStream(
      StreamCall call, ApiContext context, SpareBatches spareBatches, Runnable onReady) {
    this.onReady = onReady;
    this.betweenFragments = new ReadinessWait(context.piecewise(), call);
    this.call = call;
    this.context = context;
    this.spareBatches = spareBatches;
    this.tally = new Tally(context.metrics().mvcc);
  }

  @Override
  public String client() {
    return call.client();
  }

  /**
   * While messages are gathered the stream counts as ready: the transport was ready for the first
   * one and has received nothing since.
   */
  @Override
  public boolean isReady() {
    return gathered != null || (!sendsLarge && call.isReady());
  }

  /**
   * The same as {@link #send} without creating an object for the message, of which there may be
   * thousands.
   */
  @Override
  public void sendEvents(long revision, long watchId, EventBatch batch) {
    if (gathered == null
        || !gathered.addEvents(header(revision), watchId, batch.wire(), MAX_GATHERED_BYTES)) {
      WatchSink.super.sendEvents(revision, watchId, batch);
      return;
    }
    tally.addEvents(batch.size());
  }

  /**
   * The encoded header, reused while messages are gathered and created again afterwards, because
   * the term may have changed.
   */
  private byte[] header(long revision) {
    if (gathered == null || headerRevision != revision) {
      headerRevision = revision;
      headerField = context.headers().at(revision).field();
    }
    return headerField;
  }

  @Override
  public void send(WatchMessage message) {
    WatchResponseMessage response = new WatchResponseMessage(header(message.revision()), message);
    if (!call.acceptsBatches() || !MessageBatch.fitsAlone(response, MAX_GATHERED_BYTES)) {
      flush();
      sendAlone(response, message);
      return;
    }
    if (gathered != null && !gathered.fits(response, MAX_GATHERED_BYTES)) {
      flush();
    }
    if (gathered == null) {
      gathered = spareBatches.take();
    }
    gathered.add(response);
    tally.add(message);
  }

  @Override
  public void sendLarge(LargeRevision revision) {
    flush();
    sendsLarge = true;
    sendNext(header(revision.headerRevision()), revision);
  }

  /** Any thread. */
  private void sendNext(byte[] header, LargeRevision revision) {
    call.send(
        context.piecewise(),
        new LargeWatchResponse(header, revision),
        () -> {
          if (revision.isFragment() && !call.isEnded()) {
            betweenFragments.then(() -> sendNext(header, revision));
          } else {
            revision.close();
            sendsLarge = false;
            onReady.run();
          }
        });
  }

  /** The transport may be ready again, or the call has ended. Any thread. */
  void transportChanged() {
    betweenFragments.check();
  }

  private void sendAlone(WatchResponseMessage response, WatchMessage message) {
    long startNanos = context.clock().nanoTime();
    call.send(response);
    tally.add(message);
    tally.sent(context.clock().nanoTime() - startNanos);
  }

  @Override
  public void flush() {
    if (gathered == null) {
      return;
    }
    long startNanos = context.clock().nanoTime();
    call.send(gathered);
    spareBatches.recycle(gathered);
    gathered = null;
    tally.sent(context.clock().nanoTime() - startNanos);
  }

  /**
   * Sent batches that can be reused: a change with watchers on many streams fills one for each
   * stream, and the next change reuses their memory. For one thread.
   */
  static final class SpareBatches {

    /** How many batches are kept: together at most two megabytes. */
    private static final int MAX_SPARE = 64;

    private final ArrayDeque<MessageBatch> spare = new ArrayDeque<>();

    /** An empty batch. */
    MessageBatch take() {
      MessageBatch batch = spare.pollLast();
      return batch == null ? new MessageBatch() : batch;
    }

    /** Takes back a batch that was sent. */
    void recycle(MessageBatch batch) {
      if (spare.size() < MAX_SPARE) {
        batch.clear();
        spare.addLast(batch);
      }
    }
  }

  /**
   * Counts gathered messages and measures how long it takes to pass them to the transport. Event
   * messages that are sent together count as one observation, because there may be a thousand of
   * them.
   */
  static final class Tally {

    private static final double NANOS_PER_SECOND = 1e9;

    private final MvccMetrics metrics;
    private int events;
    private int eventMessages;

    /** Messages that only report progress. */
    private int progressMessages;

    /** Messages that answer requests or cancel watchers. */
    private int controlMessages;

    Tally(MvccMetrics metrics) {
      this.metrics = metrics;
    }

    void add(WatchMessage message) {
      int size = message.batch().size();
      if (size > 0) {
        addEvents(size);
      } else if (message.isProgress()) {
        progressMessages++;
      } else {
        controlMessages++;
      }
    }

    /** Counts a message with this number of events. */
    void addEvents(int size) {
      events += size;
      eventMessages++;
    }

    /** Records the time it took to send all messages, in equal shares, and starts over. */
    void sent(long nanos) {
      double seconds =
          nanos / NANOS_PER_SECOND / (eventMessages + progressMessages + controlMessages);
      for (; progressMessages > 0; progressMessages--) {
        metrics.watchProgressSeconds.observe(seconds);
      }
      for (; controlMessages > 0; controlMessages--) {
        metrics.watchControlSeconds.observe(seconds);
      }
      if (events > 0) {
        metrics.watchSendSeconds.observe(seconds);
        metrics.watchSendPerEventSeconds.observe(seconds * eventMessages / events);
      }
      events = 0;
      eventMessages = 0;
    }
  }
}
