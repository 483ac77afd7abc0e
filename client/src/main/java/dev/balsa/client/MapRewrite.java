package dev.balsa.client;

import dev.balsa.client.QueuedWrite.Change;
import dev.balsa.client.QueuedWrite.Update;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;

/**
 * One call of {@link SharedMap#rewriteAll}. It stores the changed records of each page in batches,
 * each with one compare-and-set. The records of a batch that fails are updated as {@code compute}
 * does.
 */
final class MapRewrite<V> {

  /** Enough to fill many transactions, and well below what makes other writers wait. */
  private static final int PAGE_KEYS = 2_000;

  private final SharedMap<V> map;
  private final BiFunction<? super String, ? super V, ? extends V> function;
  private final FunctionMonitor.Call call;
  private final ReplyChain<Long> chain = new ReplyChain<>();

  /** The steps follow each other, so only one thread uses it at a time. */
  private long changed;

  MapRewrite(
      SharedMap<V> map,
      BiFunction<? super String, ? super V, ? extends V> function,
      FunctionMonitor.Call call) {
    this.map = map;
    this.call = call;
    this.function = function;
  }

  Reply<Long> start() {
    RetriedFunction.refuseWrite();
    chain.reply().completesIn(map.calls.context());
    chain.reply().logIfIgnored(map.calls.ignoredFailures(), map.prefix());
    read(request(Pager.of(Get.range(map.range()).request(), false, PAGE_KEYS)));
    return chain.reply();
  }

  /** A page that has been asked for. */
  private record Page(Pager position, Reply<GetResult> reply) {}

  /** A page is read while the previous one is rewritten. Returns null after the last. */
  private Page request(Pager rest) {
    if (rest == null) {
      return null;
    }
    Reply<GetResult> reply = map.kv.readPage(rest.request(), page -> page);
    reply.seen(); // the call reports only its first failure
    return new Page(rest, reply);
  }

  private void read(Page next) {
    if (next == null) {
      chain.complete(changed);
      return;
    }
    chain.step(
        next::reply,
        page -> {
          Runnable rewrite = () -> rewrite(page.kvs(), request(next.position.after(page)));
          map.calls
              .context()
              .executeOutside(() -> Recovery.guard(Runnable::run, rewrite, chain::fail));
        });
  }

  private Bytes rewritten(Bytes key, Bytes stored) {
    String id = map.id(key);
    V old = map.decode(id, stored);
    return map.encode(id, RetriedFunction.run("rewriteAll", () -> function.apply(id, old)));
  }

  private void rewrite(List<KeyValue> page, Page next) {
    List<Batch> batches = new ArrayList<>();
    for (KeyValue each : page) {
      Bytes value = call.run(each.key(), () -> rewritten(each.key(), each.value()));
      if (!value.equals(each.value())) {
        if (batches.isEmpty() || !batches.getLast().hasRoomFor(value)) {
          batches.add(new Batch());
        }
        batches.getLast().add(each, value);
      }
    }
    batches.forEach(Batch::send);
    collect(batches.iterator(), new ArrayList<>(), next);
  }

  private void collect(Iterator<Batch> batches, List<Bytes> unwritten, Page next) {
    if (!batches.hasNext()) {
      updateEach(unwritten, next);
      return;
    }
    Batch batch = batches.next();
    chain.step(
        () -> batch.reply,
        result -> {
          if (result.succeeded()) {
            changed += batch.keys.size();
          } else {
            unwritten.addAll(batch.keys);
          }
          collect(batches, unwritten, next);
        },
        failure -> {
          if (Failures.isRefusal(failure)) { // as for a lower limit of operations
            unwritten.addAll(batch.keys);
            collect(batches, unwritten, next);
          } else {
            chain.fail(failure);
          }
        });
  }

  private Update<Boolean> update(Bytes key) {
    return new Update<>(
        map.calls,
        key,
        (stored, _) -> {
          Bytes value = stored == null ? null : rewritten(key, stored);
          return new Change<>(value, 0, value != null && !value.equals(stored));
        },
        null);
  }

  private void updateEach(List<Bytes> keys, Page next) {
    List<Update<Boolean>> updates = keys.stream().map(this::update).toList();
    chain.step(
        () -> {
          Reply<Void> all = AllWrites.of(updates, map.calls);
          map.writes.submit(updates);
          return all;
        },
        _ -> {
          changed += updates.stream().filter(it -> it.reply.join()).count();
          read(next);
        });
  }

  /** One transaction for many records costs the server far less than a nested one for each. */
  private final class Batch {
    private final List<Bytes> keys = new ArrayList<>();
    private final List<Compare> unchanged = new ArrayList<>();
    private final List<Op> puts = new ArrayList<>();
    private long bytes;
    private Reply<TxnResult> reply;

    boolean hasRoomFor(Bytes value) {
      return keys.size() < WriteCore.MAX_OPS && bytes + value.size() <= WriteCore.MAX_BYTES;
    }

    void add(KeyValue stored, Bytes value) {
      Put put = Put.of(stored.key(), value);
      keys.add(stored.key());
      unchanged.add(Compare.modRevision(KeyRange.key(stored.key())).equalTo(stored.modRevision()));
      puts.add(stored.lease() == 0 ? put : put.keepingLease());
      bytes += 2L * stored.key().size() + value.size();
    }

    void send() {
      Txn all = Txn.when(unchanged.toArray(Compare[]::new)).then(puts.toArray(Op[]::new));
      reply = map.kv.commit(all);
      reply.seen(); // the call reports only its first failure
    }
  }
}
