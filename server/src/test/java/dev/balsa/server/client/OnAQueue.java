package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.programs.Eventually;
import dev.balsa.server.SkewedClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Base class of the tests of a work queue of strings. */
abstract class OnAQueue extends OnEachServer {

  static final String NAME = "queues/q";
  static final Duration HOUR = Duration.ofHours(1);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  /** The values of the tasks that have started. */
  final BlockingQueue<String> started = new LinkedBlockingQueue<>();

  WorkQueue<String> queue;

  @BeforeEach
  void open() {
    started.clear();
    queue = WorkQueue.of(client, NAME, String.class);
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  <T extends AutoCloseable> T closedLater(T closeable) {
    opened.push(closeable);
    return closeable;
  }

  /** Returns the queue of another instance, whose clock is ahead by this much. */
  WorkQueue<String> elsewhere(Duration skew) {
    var builder = BalsaClient.builder().endpoints(server.endpoints()).requestTimeout(MAX_REQUEST);
    new SkewedClock(skew).applyTo(builder);
    return WorkQueue.of(closedLater(builder.build()), NAME, String.class);
  }

  /**
   * Returns a worker's settings with which a busy machine loses no lease, and retries are quick.
   */
  static Worker.Builder<String> quick(WorkQueue<String> own, int concurrency) {
    return own.worker(concurrency)
        .ttl(Duration.ofMinutes(10))
        .backoff(Duration.ofMillis(2), Duration.ofMillis(10));
  }

  Worker start(Worker.Builder<String> settings, Worker.Handler<String> handler) {
    Worker worker =
        settings.start(
            task -> {
              started.add(task.value());
              handler.handle(task);
            });
    opened.push(() -> worker.close(Duration.ZERO));
    worker.ready().toCompletableFuture().join();
    return worker;
  }

  List<String> next(int count) throws InterruptedException {
    List<String> values = new ArrayList<>();
    while (values.size() < count) {
      values.add(started.take());
    }
    return values;
  }

  List<KeyValue> keys(String below) {
    return client.kv().get(Get.prefix(NAME + "/#queue/" + below)).await().kvs();
  }

  /** Waits until nothing is left but the keys of workers. */
  void awaitEmpty() {
    Eventually.equal(
        List.of(),
        () ->
            keys("").stream()
                .map(KeyValue::keyText)
                .filter(key -> !key.contains("/workers/"))
                .toList());
  }
}
