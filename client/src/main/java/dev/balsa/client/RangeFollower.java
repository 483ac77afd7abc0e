package dev.balsa.client;

import dev.balsa.client.FollowerCore.Change;
import dev.balsa.client.FollowerCore.Commit;
import dev.balsa.client.FollowerCore.Form;
import dev.balsa.client.FollowerCore.Step;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.settings.DurationText;
import dev.balsa.client.env.RangeCopy;
import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a range, which is loaded, then watched, and loaded again whenever a change may be
 * missing. It hands each event to the {@link FollowerCore} and calls the listeners under one lock,
 * and then carries out the effect without it. Readers do not take that lock. Thread-safe.
 *
 * @param <V> what it keeps of a key
 */
final class RangeFollower<V extends CacheEntry<?>> implements RangeCopy<Bytes, Object> {

  private static final System.Logger LOG = System.getLogger(RangeFollower.class.getName());

  private static final long FIRST_PROMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long LAST_PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** For so long, etcd may delay the events of a new watch. */
  private static final long RELOAD_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final ClientContext context;
  private final Kv kv;
  private final Watches watches;
  private final KeyRange range;
  private final Form<V> form;
  private final String name;
  private final boolean readable;
  private final RangeContent<V> content;
  private final CompletableFuture<Long> firstRevision = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // Created early, because the first use of a lambda needs memory.
  private final BiConsumer<Consumer<Change<V>>, Change<V>> tell = Consumer::accept;
  private final BiConsumer<Change<V>, Throwable> listenerFailed = this::listenerFailed;

  /** Replaced after each attempt at the first load that fails. */
  private volatile CompletableFuture<Void> ready = new CompletableFuture<>();

  private final Object order = new Object();
  private final ContentLock changes;

  // Guarded by order.
  private final FollowerCore<V> core;
  private final List<Consumer<Change<V>>> listeners = new ArrayList<>();

  /** The listeners that wait for the content to be whole. */
  private final List<Consumer<Change<V>>> joining = new ArrayList<>();

  /** A commit that a full heap has interrupted; null for none. */
  private Commit<V> unfinished;

  private volatile Pass current;

  /** Null for none. Set before the start. */
  private Observer<V> observer;

  /** Is told, in order, of each whole revision once readers see it. Must not block. */
  interface Observer<V> {

    /**
     * Called when readers see this revision.
     *
     * @param watched every change since the previous call, in the order of the watch and with
     *     {@link Change#stored}; null after a load, which skips revisions
     */
    void shown(long epoch, long revision, List<Change<V>> watched);
  }

  RangeFollower(ClientContext context, Kv kv, Watches watches, KeyRange range, Form<V> form) {
    this.context = context;
    this.kv = kv;
    this.watches = watches;
    this.range = range;
    this.form = form;
    readable = form.readable();
    String key = KeyRedaction.of(range.key());
    name = (readable ? "the cache of " : "the listener of ") + key;
    CacheSize size = readable ? kv.caches.add(key, ended) : new CacheSize(key, ended, bytes -> {});
    core = new FollowerCore<>(Pager.of(Get.range(range).request(), true), form, size::add);
    content = new RangeContent<>(context, name, size);
    changes = new ContentLock(name, context.settings().requestTimeout());
    current = new Pass();
  }

  void observe(Observer<V> only) {
    observer = only;
  }

  RangeFollower<V> start() {
    current.start();
    if (readable) {
      kv.tests.addCache(this::syncIfReadable, ended);
    }
    return this;
  }

  /** A cache that has ended or cannot load shows no reader an old value. */
  private CompletionStage<?> syncIfReadable() {
    return sync()
        .exceptionallyCompose(
            failure ->
                content.hasEnded() || context.isClosed() || revision() == 0
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(failure));
  }

  @Override
  public Object get(String key) {
    return valueOf(content.get(key));
  }

  @Override
  public Object get(Bytes key) {
    return valueOf(content.get(key));
  }

  @Override
  public List<Object> values() {
    List<Object> values = new ArrayList<>();
    content.snapshot().forEach(each -> values.add(each.value));
    return values;
  }

  private static Object valueOf(CacheEntry<?> entry) {
    return entry == null ? null : entry.value;
  }

  @Override
  public long revision() {
    return content.revision();
  }

  @Override
  public Reply<@Nullable Void> awaitRevision(long revision) {
    return catchUp(revision, Thread.holdsLock(order), false);
  }

  /** Like {@link #awaitRevision(long)}, but a later restore ends the wait, too. */
  Reply<@Nullable Void> awaitRevision(long epoch, long revision) {
    Reply<Void> reply = awaitChange(epoch, revision);
    prompt(reply, revision, false, FIRST_PROMPT_NANOS);
    return reply;
  }

  /** Waits for a revision that has changed the range, which needs no request. */
  Reply<@Nullable Void> awaitChange(long epoch, long revision) {
    return content.await(epoch, revision, Thread.holdsLock(order));
  }

  @Override
  public Reply<@Nullable Void> sync() {
    boolean byListener = Thread.holdsLock(order);
    ReplyChain<Void> chain = new ReplyChain<>();
    chain.reply().readsOnly();
    chain.reply().completesIn(context);
    Watcher watcher = current.watcher;
    if (watcher != null) { // beside the read, so that both take one round trip
      boolean unused = watcher.requestProgress(Long.MAX_VALUE, false);
    }
    chain.step(
        () -> kv.read(Get.key(range.key()).countOnly(), GetResult::revision),
        latest -> {
          Reply<Void> watched = new Reply<>();
          completeOnceWatched(watched);
          Supplier<Reply<Void>> caughtUp = () -> inTime(catchUp(latest, byListener, true), latest);
          chain.step(() -> inTime(watched, latest), none -> chain.step(caughtUp, chain::complete));
        });
    return chain.reply();
  }

  /**
   * Waits while the watch resumes. A restored cluster may have reached the revision of this copy
   * with other values, and only the check of a new stream notices that.
   */
  private void completeOnceWatched(Reply<@Nullable Void> wait) {
    Watcher watcher = current.watcher;
    if (watcher == null || content.hasEnded() || context.isClosed() || watches.isActive(watcher)) {
      wait.complete(null);
    } else if (!wait.isDone()) {
      context.pause(
          FIRST_PROMPT_NANOS, () -> context.execute(wait, () -> completeOnceWatched(wait)));
    }
  }

  private Reply<@Nullable Void> catchUp(long revision, boolean byListener, boolean forSync) {
    Reply<Void> reply = content.await(context.epoch(), revision, byListener);
    prompt(reply, revision, forSync, FIRST_PROMPT_NANOS);
    return reply;
  }

  /** Asks for progress until a wait ends: a revision that has changed nothing sends no event. */
  private void prompt(Reply<?> wait, long revision, boolean forSync, long delayNanos) {
    if (wait.isDone()) {
      return;
    }
    Pass pass = current;
    Watcher watcher = pass.watcher;
    if (watcher != null
        && !watcher.requestProgress(revision, delayNanos > FIRST_PROMPT_NANOS)
        && delayNanos > RELOAD_AFTER_NANOS
        && revision <= context.position().revision()) {
      context.execute(null, () -> pass.reloadFor(revision, forSync));
    }
    long next = Math.min(2 * delayNanos, LAST_PROMPT_NANOS);
    var unused = context.timer().after(delayNanos, () -> prompt(wait, revision, forSync, next));
  }

  /** Fails a wait for a revision after the client's request timeout. */
  Reply<@Nullable Void> inTime(Reply<@Nullable Void> wait, long revision) {
    if (!wait.isDone()) {
      Duration timeout = context.settings().requestTimeout();
      Runnable giveUp =
          () -> {
            String text = "%s has not reached revision %d within %s";
            text = text.formatted(name, revision, DurationText.of(timeout));
            wait.completeExceptionally(new UnavailableException(text, null));
          };
      // On the executor, because the caller's callbacks must not hold up the timer.
      var alarm = context.timer().after(timeout.toNanos(), () -> context.execute(wait, giveUp));
      var unused = wait.whenComplete((result, thrown) -> alarm.cancel());
    }
    return wait;
  }

  @Override
  public <T> Reply<T> ready(T result) {
    Reply<T> reply = new Reply<>();
    reply.readsOnly();
    reply.completesIn(context);
    var unused = ready.whenComplete((none, failure) -> reply.settle(result, failure));
    return reply;
  }

  /** Completes with the revision of the first load, however many attempts that takes. */
  CompletableFuture<Long> firstRevision() {
    return firstRevision;
  }

  @Override
  public CompletableFuture<@Nullable Void> ended() {
    return ended;
  }

  @Override
  public <T> T betweenRevisions(Supplier<T> read) {
    synchronized (order) {
      return read.get();
    }
  }

  @Override
  public void listen(Listener<Bytes, Object> listener) {
    requireRunning();
    onChange(it -> listener.changed(it.key(), valueOf(it.before()), valueOf(it.after())));
  }

  RangeContent<V> content() {
    return content;
  }

  void requireRunning() {
    if (content.hasEnded() && revision() > 0) { // before the first load, ready() tells the reason
      var unused = content.snapshot(); // throws the reason
    }
  }

  void add(RangeContent.Index<V> index) {
    requireRunning();
    changes.runInTime(() -> content.add(index));
  }

  /** Adds a listener. If the copy has readers, it first gets the existing keys. */
  void onChange(Consumer<Change<V>> listener) {
    synchronized (order) {
      joining.add(listener);
      if (content.isWhole()) {
        admitListeners();
      }
    }
  }

  private void admitListeners() {
    while (!joining.isEmpty()) {
      Consumer<Change<V>> listener = joining.remove(0);
      listeners.add(listener);
      if (readable) {
        content.keys().forEach(it -> tell(listener, new Change<>(form.keyOf(it), null, it, null)));
      }
    }
  }

  /**
   * Listeners may read the copy, and need the old values. And on an executor of the application,
   * readers that wait could take all threads that the load needs.
   */
  private boolean staysWhole() {
    return !listeners.isEmpty() || (content.isWhole() && context.settings().executor().isPresent());
  }

  private void show(Commit<V> commit) {
    unfinished = commit;
    changes.lock();
    try {
      content.apply(commit);
    } finally {
      changes.unlock();
    }
    int earlier = listeners.size(); // one that a listener adds has got these keys as existing ones
    for (Change<V> change : commit.changes()) {
      for (int i = 0; i < earlier; i++) {
        tell(listeners.get(i), change);
      }
    }
    unfinished = null;
    if (commit.whole()) {
      admitListeners();
      content.release();
    }
  }

  private void dropUnlessWhole() {
    changes.lock();
    try {
      content.dropUnlessWhole();
    } finally {
      changes.unlock();
    }
  }

  private void tell(Consumer<Change<V>> listener, Change<V> change) {
    if (!content.hasEnded()) {
      Recovery.guardWith(tell, listener, change, listenerFailed);
    }
  }

  private void listenerFailed(Change<V> change, Throwable thrown) {
    if (!content.hasEnded()) { // else it has probably read the copy just after its end
      String text =
          "a listener failed on the key "
              + KeyRedaction.of(change.key())
              + "; it gets further changes";
      Recovery.log(RangeFollower.class, text, KeyRedaction.ofThrown(thrown));
    }
  }

  @Override
  public void close() {
    end(new IllegalStateException(name + " is closed"), true);
  }

  private void end(RuntimeException reason, boolean byUser) {
    boolean first = content.end(reason);
    current.stop();
    content.release();
    if (first && readable && !byUser && !(reason instanceof ClientClosedException)) {
      LOG.log(System.Logger.Level.ERROR, name + " has ended: " + reason);
    }
    boolean unused = byUser ? ended.complete(null) : ended.completeExceptionally(reason);
    ready.completeExceptionally(reason);
  }

  /** One load with the watch after it. */
  private final class Pass extends WatchPass {
    Pass() {
      super(context);
    }

    @Override
    void begin() {
      handle(false, () -> core.began(epoch));
    }

    private void pageRead(GetResult page, Throwable failure) {
      if (failure == null) {
        handle(false, () -> core.pageRead(page, content.keys(), context.epoch(), staysWhole()));
      } else {
        onEnd(Failures.toException(failure));
      }
    }

    @Override
    public void onProgress(long revision) {
      onBatch(new WatchBatch(revision, List.of()));
    }

    @Override
    void report(WatchBatch batch) {
      handle(true, () -> core.changed(batch.events(), batch.revision(), content.keys()));
    }

    private void handle(boolean watched, Supplier<Step<V>> event) {
      Step<V> step;
      synchronized (order) {
        if (over || content.hasEnded()) {
          return;
        } else if (unfinished != null) {
          show(unfinished);
        }
        step = event.get();
        if (step.commit() != null) {
          Commit<V> commit = step.commit();
          show(commit);
          if (observer != null && commit.whole()) {
            observer.shown(commit.epoch(), commit.revision(), watched ? commit.changes() : null);
          }
        }
      }
      perform(step.effect());
    }

    @Override
    void fail(RuntimeException reason) {
      boolean hopeless = context.isClosed() || context.permanentOutage() != null;
      Step<V> step;
      synchronized (order) {
        if (current != this) {
          return;
        } else if (listeners.isEmpty()) {
          unfinished = null; // the next load finds its changes again
          dropUnlessWhole();
        }
        over = true;
        step = core.failed(reason, hopeless);
      }
      perform(step.effect());
    }

    /**
     * Without progress messages, only a load proves that nothing has changed. Listeners might miss
     * versions by that, so it takes a sync if there are any.
     */
    private void reloadFor(long revision, boolean forSync) {
      synchronized (order) {
        if (over || revision() >= revision || !(forSync || listeners.isEmpty())) {
          return;
        }
        over = true;
      }
      Recovery.guard(pass -> pass.retry(0, null), this, this);
    }

    private void perform(FollowerCore.Effect effect) {
      switch (effect) {
        case null -> {}
        case FollowerCore.Read(var request) ->
            Recovery.whenDone(kv.readPage(request, page -> page), this::pageRead, this);
        case FollowerCore.Follow(long revision) -> watchAfter(revision);
        case FollowerCore.Retry(long delayNanos, var failure) -> retry(delayNanos, failure);
        case FollowerCore.End(var reason) -> end(reason, false);
      }
    }

    private void watchAfter(long revision) {
      Watch changes = Watch.range(range).fromRevision(revision + 1).withProgress();
      watcher = watches.prepare(changes, this, Long.MAX_VALUE);
      watches.start(watcher);
      if (content.hasEnded()) {
        stop();
      } else if (context.epoch() != epoch) { // a new watch cannot notice a restore before it
        retry(0, null);
      }
      firstRevision.complete(revision);
      ready.complete(null);
    }

    private void retry(long delayNanos, RuntimeException failure) {
      stop();
      content.reportSize(); // without what the load has dropped
      if (failure != null) {
        boolean news = content.failed(failure);
        CompletableFuture<Void> attempt = ready;
        if (!attempt.isDone()) {
          ready = new CompletableFuture<>();
          attempt.completeExceptionally(failure);
        }
        if (content.hasEnded()) { // perhaps just now, so that its end has missed the new future
          ready.completeExceptionally(failure);
        } else if (news) {
          LOG.log(System.Logger.Level.WARNING, name + " cannot load; it keeps trying: " + failure);
        }
      }
      nextAfter(context, delayNanos);
    }

    @Override
    void next() {
      Pass next = new Pass();
      synchronized (order) {
        if (current != this) {
          return;
        }
        current = next;
      }
      next.start();
    }
  }
}
