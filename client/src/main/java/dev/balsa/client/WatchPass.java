package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.env.Recovery;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One read with the watch after it, and the one handler for a step of theirs that throws. A {@link
 * RangeFollower} or {@link MapFeed} begins another pass whenever a change may be missing.
 */
abstract class WatchPass implements WatchListener, Consumer<Throwable> {

  // Created early, because the first use of a lambda needs memory.
  private static final Consumer<WatchPass> BEGIN = WatchPass::begin;
  private static final BiConsumer<WatchPass, WatchBatch> REPORT = WatchPass::report;
  private static final BiConsumer<WatchPass, RuntimeException> FAIL = WatchPass::fail;

  final long epoch;
  volatile boolean over;
  volatile Watcher watcher;

  WatchPass(ClientContext context) {
    epoch = context.epoch();
  }

  abstract void begin();

  abstract void report(WatchBatch batch);

  /** May be repeated. */
  abstract void fail(RuntimeException reason);

  /** Starts the next pass. A handler may run twice, but only one pass may follow. */
  abstract void next();

  final void start() {
    Recovery.guard(BEGIN, this, this);
  }

  @Override
  public final void onBatch(WatchBatch batch) {
    Recovery.guard(REPORT, this, batch, this);
  }

  @Override
  public final void onEnd(RuntimeException reason) {
    Recovery.run(FAIL, this, reason); // a watch reports its end only once
  }

  @Override
  public final void accept(Throwable thrown) {
    fail(
        thrown instanceof BalsaException known
            ? known
            : new UnavailableException("the client failed: " + thrown, thrown));
  }

  final void stop() {
    over = true;
    Watcher own = watcher;
    if (own != null) {
      own.close();
    }
  }

  final void nextAfter(ClientContext context, long delayNanos) {
    context.pause(delayNanos, () -> context.execute(null, this::next));
  }
}
