package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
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
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Updates a set of objects by compare-and-swap, as Kubernetes' API server does, and notices if an
 * acknowledged update is lost.
 */
final class ObjectWriter {

  static final int PAGE = 500;

  private static final int MAX_PAGES = 200;
  private static final int FILL_REQUESTS = 100_000;
  private static final int FILL_ATTEMPTS = 10;
  private static final int MAX_GROUP = 32;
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
  private volatile Throwable fillFailure;

  ObjectWriter(BalsaClient client, String prefix, int objects, Values values) {
    this.client = client;
    this.prefix = prefix;
    this.values = values;
    this.revisions = new AtomicLongArray(objects);
  }

  /** Creates every object; of very many, several with each request. */
  void fill() {
    int group = Math.min(MAX_GROUP, Math.max(1, revisions.length() / FILL_REQUESTS));
    for (int from = 0; from < revisions.length() && fillFailure == null; from += group) {
      int permits = (group + 3) / 4;
      inFlight.acquireUninterruptibly(permits);
      int to = Math.min(revisions.length(), from + group);
      Put[] puts = IntStream.range(from, to).mapToObj(this::nextVersion).toArray(Put[]::new);
      create(from, puts, permits, FILL_ATTEMPTS);
    }
    drain();
    if (fillFailure != null) {
      throw new IllegalStateException("cannot create the objects", fillFailure);
    }
  }

  private void create(int from, Put[] puts, int permits, int attempts) {
    var unused =
        client
            .kv()
            .commit(Txn.when().then(puts))
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    for (int i = 0; i < puts.length; i++) {
                      note(from + i, 0, result);
                    }
                  } else if (attempts > 1) {
                    create(from, puts, permits, attempts - 1);
                    return;
                  } else {
                    fillFailure = failure;
                  }
                  inFlight.release(permits);
                });
  }

  private Put nextVersion(int object) {
    return Put.of(Bytes.of(key(object)), Bytes.of(values.of(object, versions++)));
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
    Put put = nextVersion(object);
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

  /** Lists the first objects, each once, in pages as the API server does; returns the pages. */
  int list() {
    int pages = Math.min(MAX_PAGES, (revisions.length() + PAGE - 1) / PAGE);
    for (int page = 0; page < pages; page++) {
      Bytes from = Bytes.of(key(page * PAGE));
      client.kv().get(Get.range(KeyRange.between(from, Bytes.of(key((page + 1) * PAGE))))).await();
    }
    return pages;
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
