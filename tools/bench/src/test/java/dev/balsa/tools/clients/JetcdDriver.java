package dev.balsa.tools.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;

/** jetcd, the client that Java users of etcd have today. */
final class JetcdDriver implements Driver {
  private static final int MAX_CREATION_SECONDS = 60;

  private final Client client;

  JetcdDriver(String endpoints) {
    var urls = Arrays.stream(endpoints.split(",", -1)).map(each -> "http://" + each);
    client = Client.builder().endpoints(urls.toArray(String[]::new)).build();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  @Override
  public CompletableFuture<?> put(String key, String value) {
    return client.getKVClient().put(bytes(key), bytes(value));
  }

  @Override
  public CompletableFuture<?> put(String key, String value, Duration ttl) {
    return client
        .getLeaseClient()
        .grant(ttl.toSeconds())
        .thenCompose(
            lease ->
                client
                    .getKVClient()
                    .put(
                        bytes(key),
                        bytes(value),
                        PutOption.builder().withLeaseId(lease.getID()).build()));
  }

  @Override
  public void keepAlive(String key, Duration ttl) {
    long lease = client.getLeaseClient().grant(ttl.toSeconds()).join().getID();
    client.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
    client
        .getKVClient()
        .put(bytes(key), bytes(""), PutOption.builder().withLeaseId(lease).build())
        .join();
  }

  @Override
  public CompletableFuture<?> get(String key) {
    return client.getKVClient().get(bytes(key));
  }

  @Override
  public AutoCloseable watch(String key, IntConsumer onEvents) throws Exception {
    CountDownLatch created = new CountDownLatch(1);
    AutoCloseable watcher =
        client
            .getWatchClient()
            .watch(
                bytes(key),
                WatchOption.builder().withCreateNotify(true).build(),
                response -> {
                  if (response.isCreatedNotify()) {
                    created.countDown();
                  } else {
                    onEvents.accept(response.getEvents().size());
                  }
                });
    if (!created.await(MAX_CREATION_SECONDS, TimeUnit.SECONDS)) {
      throw new TimeoutException("jetcd's watch did not begin");
    }
    return watcher;
  }

  @Override
  public void close() {
    client.close();
  }
}
