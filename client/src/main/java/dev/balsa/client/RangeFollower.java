package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.threads.CallbackExecutor;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads a range of keys and then watches it, and starts over whenever a change may be missing. It
 * gives up if the first read fails, because a caller waits for that. Thread-safe.
 */
final class RangeFollower implements AutoCloseable {

  private static final int PAGE_KEYS = 1_000;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  // Constants, because the first use of a lambda needs memory.
  private static final BiConsumer<Pass, WatchBatch> REPORT = Pass::reportBatch;
  private static final BiConsumer<Pass, RuntimeException> ENDED = Pass::ended;
  private static final Consumer<Pass> READ_FIRST = Pass::readFirst;

  /** Receives the keys and their changes in order, on the client's executor. */
  interface Target {
    /**
     * Replaces all that was reported before.
     *
     * @param epoch the client's before the read
     */
    void loaded(List<KeyValue> all, long revision, long epoch);

    void changed(List<WatchEvent> events, long revision);

    void ended(RuntimeException reason);
  }

  private final ClientContext context;
  private final Kv kv;
  private final Watches watches;
  private final KeyRange range;
  private final Target target;

  private volatile Watcher watcher;
  private volatile boolean loadedOnce;
  private volatile boolean closed;

  RangeFollower(ClientContext context, Kv kv, Watches watches, KeyRange range, Target target) {
    this.context = context;
    this.kv = kv;
    this.watches = watches;
    this.range = range;
    this.target = target;
  }

  void start() {
    start(new Pass());
  }

  private void start(Pass pass) {
    if (!closed) {
      Recovery.guard(READ_FIRST, pass, pass);
    }
  }

  @Override
  public void close() {
    closed = true;
    Watcher current = watcher;
    if (current != null) {
      current.close();
    }
  }

  /** One read of the range with the watch after it, and the handler for what ends them. */
  private final class Pass implements WatchListener, Consumer<Throwable> {
    private final long epoch = context.epoch();
    private final AtomicBoolean followed = new AtomicBoolean();
    private volatile boolean over;
    private volatile Watcher watched;
    private List<KeyValue> keys = new ArrayList<>();

    private void readFirst() {
      read(Get.range(range).limit(PAGE_KEYS));
    }

    private void read(Get get) {
      Reply<GetResult> reply = kv.get(get);
      reply.markAwaited();
      Recovery.whenDone(
          reply,
          (page, failure) -> {
            if (failure != null) {
              onEnd(Failures.toException(failure));
            } else if (!closed) {
              received(page, get);
            }
          },
          this);
    }

    private void received(GetResult page, Get get) {
      long requested = get.request().getRevision();
      long revision = requested > 0 ? requested : page.revision();
      keys.addAll(page.kvs());
      if (page.more()) {
        read(get.after(keys.get(keys.size() - 1).key(), revision));
        return;
      }
      target.loaded(keys, revision, epoch);
      keys = null;
      loadedOnce = true;
      Watch changes = Watch.range(range).fromRevision(revision + 1).withProgress();
      Watcher prepared = watches.prepare(changes, this, Long.MAX_VALUE);
      watched = prepared;
      watcher = prepared;
      watches.start(prepared);
      if (closed) {
        prepared.close();
      } else if (context.epoch() != epoch) { // a new watch cannot notice a restore before it
        startOver(0);
      }
    }

    @Override
    public void onBatch(WatchBatch batch) {
      Recovery.guard(REPORT, this, batch, this);
    }

    @Override
    public void onProgress(long revision) {
      Recovery.guard(at -> report(List.of(), at), revision, this);
    }

    private void reportBatch(WatchBatch batch) {
      report(batch.events(), batch.revision());
    }

    private void report(List<WatchEvent> events, long revision) {
      if (!over) {
        target.changed(events, revision);
      }
    }

    @Override
    public void onEnd(RuntimeException reason) {
      Recovery.run(ENDED, this, reason); // a watch reports its end only once
    }

    private void ended(RuntimeException reason) {
      if (reason instanceof CompactedException || ServerError.FUTURE_REV.is(reason)) {
        startOver(0);
      } else if (loadedOnce && Failures.isTemporary(reason, context)) {
        startOver(RETRY_NANOS);
      } else if (!closed) {
        target.ended(reason);
      }
    }

    /** Handles a step that has thrown, most likely for lack of memory. */
    @Override
    public void accept(Throwable thrown) {
      if (loadedOnce && !context.isClosed()) {
        Recovery.log(RangeFollower.class, "the cache of " + range.key() + " loads again", thrown);
        startOver(RETRY_NANOS);
      } else {
        target.ended(Failures.toException(thrown));
      }
    }

    private void startOver(long delayNanos) {
      over = true;
      Watcher own = watched;
      if (own != null) {
        own.close();
      }
      context.pause(delayNanos, () -> context.execute(CallbackExecutor.URGENT, null, this::next));
    }

    /** A handler may run twice, but only one pass may follow. */
    private void next() {
      Pass next = new Pass(); // first, so that this is repeated if there is no memory for it
      if (!followed.getAndSet(true)) {
        start(next);
      }
    }
  }
}
