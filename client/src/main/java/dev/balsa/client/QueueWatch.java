package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A copy of the queue of a lock or election, which a watch keeps current. It tells the client's
 * waiting tickets when it is their turn, so a hand-over needs no request besides the release.
 *
 * <p>The copy may lag. That is safe, because no key can join ahead of a ticket: a ticket that may
 * proceed at one revision may proceed for as long as its key exists. Thread-safe; tickets and
 * watches are called outside the monitor.
 */
final class QueueWatch implements WatchListener {

  /**
   * How long the watch outlives its last waiter, so that a busy lock needs no new one each time.
   */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final ClientContext engine;
  private final Kv kv;
  private final Watches watches;
  private final Bytes prefix;
  private final QueuePolicy policy;
  private final Runnable unregister;
  private final Consumer<Throwable> fail = this::fail;

  // Guarded by this.
  private final NavigableMap<Long, QueueTicket> waiters = new TreeMap<>();

  /** The keys at {@link #revision}, oldest first. */
  private final Map<Bytes, KeyValue> queue = new LinkedHashMap<>();

  private long revision;
  private long ticketsAdded;
  private Watcher watcher;
  private boolean lingering;
  private boolean closed;

  /**
   * @param unregister runs once, before {@link #add} begins to refuse tickets
   */
  QueueWatch(
      ClientContext engine,
      Kv kv,
      Watches watches,
      Bytes prefix,
      QueuePolicy policy,
      Runnable unregister) {
    this.engine = engine;
    this.kv = kv;
    this.watches = watches;
    this.prefix = prefix;
    this.policy = policy;
    this.unregister = unregister;
  }

  /**
   * Adds a waiter; false if this watch has ended.
   *
   * @param seen the queue as it was when the ticket had joined; may be incomplete
   */
  boolean add(QueueTicket ticket, GetResult seen) {
    boolean first;
    synchronized (this) {
      if (closed) {
        return false;
      }
      waiters.put(ticket.createRevision(), ticket);
      first = ticketsAdded++ == 0;
    }
    if (first) {
      Recovery.guard(QueueWatch::begin, this, seen, fail);
    } else {
      Recovery.guard(QueueWatch::decide, this, fail);
    }
    return true;
  }

  private void begin(GetResult seen) {
    if (seen.more()) {
      load();
    } else {
      follow(seen, watches.contactLosses()); // the ticket's new key reveals any earlier restore
    }
  }

  /** Removes a ticket that no longer waits. */
  void remove(QueueTicket ticket) {
    synchronized (this) {
      if (!waiters.remove(ticket.createRevision(), ticket)) {
        return;
      }
    }
    lingerIfUnused();
  }

  /** Keeps trying, because tickets wait through an outage for as long as their leases last. */
  private void load() {
    if (isClosed()) {
      return;
    }
    long contactLosses = watches.contactLosses();
    Recovery.whenDone(
        GrpcCalls.detached(() -> QueueKeys.all(kv, prefix, anyKey(), policy.reader())),
        (found, failure) -> {
          if (failure == null) {
            follow(found, contactLosses);
          } else if (Failures.isTemporary(failure, engine)) {
            engine.pause(RETRY_NANOS, () -> Recovery.guard(QueueWatch::load, this, fail));
          } else {
            fail(failure);
          }
        },
        fail);
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  /** The key of a waiter; null if there is none. */
  private synchronized Bytes anyKey() {
    return waiters.isEmpty() ? null : waiters.firstEntry().getValue().key();
  }

  private void follow(GetResult found, long contactLosses) {
    Watch changes = Watch.range(KeyRange.prefix(prefix)).fromRevision(found.revision() + 1);
    Watcher fresh = watches.prepareShared(changes.whileInContact(contactLosses), this);
    synchronized (this) {
      if (closed) {
        return;
      }
      List<KeyValue> keys = new ArrayList<>(QueueKeys.own(found.kvs(), prefix));
      keys.sort(Comparator.comparingLong(KeyValue::createRevision));
      queue.clear();
      keys.forEach(each -> queue.put(each.key(), each));
      revision = found.revision();
      watcher = fresh;
    }
    watches.start(fresh);
    decide();
  }

  @Override
  public void onBatch(WatchBatch batch) {
    Recovery.guard(QueueWatch::changed, this, batch, fail); // the copy may lack a change then
  }

  private void changed(WatchBatch batch) {
    apply(batch);
    decide();
  }

  private synchronized void apply(WatchBatch batch) {
    for (WatchEvent each : batch.events()) {
      if (each.isPut() && QueueKeys.isOwn(each.kv(), prefix)) {
        queue.put(each.kv().key(), each.kv());
      } else {
        queue.remove(each.kv().key());
      }
    }
    revision = batch.revision();
  }

  @Override
  public void onEnd(RuntimeException reason) {
    if (reason instanceof CompactedException) {
      Recovery.guard(QueueWatch::load, this, fail);
    } else {
      Recovery.run(fail, reason);
    }
  }

  /**
   * Ends the wait of the tickets whose turn has come or whose key is gone. A ticket is removed only
   * once it has been told, so that it is still known if that throws.
   */
  private void decide() {
    List<QueueTicket> admitted = new ArrayList<>();
    List<QueueTicket> deleted = new ArrayList<>();
    synchronized (this) {
      boolean blocked = false;
      for (QueueTicket ticket : waiters.headMap(revision, true).values()) {
        if (!ticket.isKey(queue.get(ticket.key()))) {
          deleted.add(ticket);
        } else if (!blocked && policy.admits(ticket.createRevision(), queue.values())) {
          admitted.add(ticket);
        } else {
          blocked = true;
        }
      }
    }
    for (QueueTicket each : admitted) {
      each.turnCame();
      remove(each);
    }
    for (QueueTicket each : deleted) {
      each.waitFailed(each.keyDeleted());
      remove(each);
    }
  }

  private void fail(Throwable reason) {
    List<QueueTicket> last;
    Watcher obsolete;
    synchronized (this) {
      markClosed();
      last = List.copyOf(waiters.values());
      obsolete = watcher;
    }
    last.forEach(each -> each.waitFailed(reason));
    if (obsolete != null) {
      obsolete.close();
    }
  }

  private void markClosed() {
    if (!closed) {
      unregister.run();
      closed = true;
    }
  }

  private void lingerIfUnused() {
    long added;
    synchronized (this) {
      if (closed || lingering || !waiters.isEmpty()) {
        return;
      }
      lingering = true;
      added = ticketsAdded;
    }
    ClientTimer.Alarm ignored = engine.timer().after(LINGER_NANOS, () -> closeIfUnusedSince(added));
  }

  private void closeIfUnusedSince(long added) {
    Watcher obsolete = null;
    synchronized (this) {
      lingering = false;
      if (ticketsAdded == added) {
        markClosed();
        obsolete = watcher;
      }
    }
    if (obsolete != null) {
      obsolete.close();
    }
    lingerIfUnused();
  }
}
