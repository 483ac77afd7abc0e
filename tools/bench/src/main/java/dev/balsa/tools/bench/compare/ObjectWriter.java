package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Updates a set of objects by compare-and-swap, as Kubernetes' API server does, and notices if an
 * acknowledged update is lost.
 */
final class ObjectWriter {

  private static final int MAX_IN_FLIGHT = 200;

  /** The value of an object's version. */
  interface Values {
    byte[] of(int object, long version);
  }

  private final BalsaClient client;
  private final String prefix;
  private final Values values;

  /** The newest revision of each object that the server has confirmed. */
  private final AtomicLongArray revisions;

  private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
  private final AtomicLong lost = new AtomicLong();
  private final Histogram micros = new ConcurrentHistogram(2);
  private long versions;

  ObjectWriter(BalsaClient client, String prefix, int objects, Values values) {
    this.client = client;
    this.prefix = prefix;
    this.values = values;
    this.revisions = new AtomicLongArray(objects);
  }

  /** Creates every object. */
  void fill() {
    for (int object = 0; object < revisions.length(); object++) {
      inFlight.acquireUninterruptibly();
      update(object, System.nanoTime());
    }
    drain();
    micros.reset();
  }

  /**
   * Updates random objects until it is told to stop.
   *
   * @param rate updates a second, of which those are left out that are due while too many are in
   *     flight; 0 for as many as the server takes
   */
  void run(double rate, BooleanSupplier stops) {
    SplittableRandom random = new SplittableRandom(1);
    long start = System.nanoTime();
    for (long number = 0; !stops.getAsBoolean(); number++) {
      long due = rate == 0 ? 0 : start + (long) (number * 1e9 / rate);
      if (rate == 0) {
        inFlight.acquireUninterruptibly();
        update(random.nextInt(revisions.length()), System.nanoTime());
      } else {
        LockSupport.parkNanos(due - System.nanoTime());
        if (inFlight.tryAcquire()) {
          update(random.nextInt(revisions.length()), due);
        }
      }
    }
    drain();
  }

  private void drain() {
    inFlight.acquireUninterruptibly(MAX_IN_FLIGHT);
    inFlight.release(MAX_IN_FLIGHT);
  }

  private String key(int object) {
    return prefix + String.format(Locale.ROOT, "%08d", object);
  }

  /** An update that fails is not counted; the next one learns the object's revision. */
  private void update(int object, long dueNanos) {
    String key = key(object);
    long known = revisions.get(object);
    Put put = Put.of(Bytes.of(key), Bytes.of(values.of(object, versions++)));
    Txn swap = Txn.when(Compare.modRevision(key).equalTo(known)).then(put).orElse(Get.key(key));
    var unused =
        client
            .kv()
            .commit(swap)
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    note(object, known, result);
                    micros.recordValue(Math.max(0, System.nanoTime() - dueNanos) / 1_000);
                  }
                  inFlight.release();
                });
  }

  private void note(int object, long known, TxnResult result) {
    long stored =
        result.succeeded()
            ? result.header().revision()
            : result.get(0).first().map(KeyValue::modRevision).orElse(0L);
    lost.addAndGet(stored < known ? 1 : 0);
    revisions.accumulateAndGet(object, stored, Math::max);
  }

  /** The latencies of the answered updates since the fill, in microseconds. */
  Histogram latencies() {
    return micros;
  }

  /** Compares the server's revisions with the confirmed ones, and counts all lost updates. */
  long countLost() {
    long[] stored = new long[revisions.length()];
    for (KeyValue each : client.kv().scan(Get.prefix(prefix).keysOnly()).await()) {
      stored[Integer.parseInt(each.keyText().substring(prefix.length()))] = each.modRevision();
    }
    long count = lost.get();
    for (int object = 0; object < stored.length; object++) {
      count += stored[object] < revisions.get(object) ? 1 : 0;
    }
    return count;
  }
}
