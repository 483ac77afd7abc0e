package dev.balsa.tools.days;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Balsa's own client. It does not announce renewals, so a keep-alive counts only its start. */
final class JavaClient implements RealClient {
  private static final Duration LOCK_TTL = Duration.ofHours(1);

  private final BalsaClient client;
  private volatile HeldLock lock;

  private JavaClient(BalsaClient client) {
    this.client = client;
  }

  static Factory factory(Duration requestTimeout) {
    List<BalsaClient> clients = new CopyOnWriteArrayList<>();
    return new Factory() {
      @Override
      public CompletableFuture<RealClient> connect(List<String> endpoints) {
        BalsaClient client =
            BalsaClient.builder()
                .endpoints(String.join(",", endpoints))
                .user("root", ChartCluster.PASSWORD)
                .requestTimeout(requestTimeout)
                .build();
        clients.add(client);
        // The client logs in for its first request.
        return client
            .kv()
            .get(Get.key("any").serializable())
            .thenApply(any -> new JavaClient(client));
      }

      @Override
      public void close() {
        clients.forEach(BalsaClient::close);
      }
    };
  }

  private static Digest digest(GetResult result) {
    return Digest.of(
        result.kvs().stream().map(kv -> Map.entry(kv.keyText(), kv.valueText())).toList());
  }

  @Override
  public CompletableFuture<?> put(String key, String value) {
    return client.kv().put(key, value);
  }

  @Override
  public CompletableFuture<Digest> get(String key) {
    return client.kv().get(Get.key(key)).thenApply(JavaClient::digest);
  }

  @Override
  public CompletableFuture<Digest> list(String prefix, boolean byValue) {
    Get get = Get.prefix(prefix).ascending(byValue ? Get.SortBy.VALUE : Get.SortBy.KEY);
    return client.kv().get(get).thenApply(JavaClient::digest);
  }

  @Override
  public StreamProgress watch(String prefix, long revision, boolean previousValues) {
    StreamProgress progress = new StreamProgress();
    Digest.Builder digest = new Digest.Builder();
    Watch watch = Watch.prefix(prefix).fromRevision(revision);
    Watcher watcher =
        client
            .watches()
            .listen(
                previousValues ? watch.withPrevious() : watch,
                batch -> deliver(batch.events(), digest, progress));
    var unused =
        watcher
            .started()
            .thenRun(() -> deliver(List.of(), digest, progress))
            .thenCompose(any -> watcher.ended())
            .whenComplete((any, failure) -> progress.end(String.valueOf(failure)));
    return progress;
  }

  private synchronized void deliver(
      List<WatchEvent> events, Digest.Builder digest, StreamProgress progress) {
    for (WatchEvent event : events) {
      String previous = event.previous().map(KeyValue::valueText).orElse("");
      digest.add(event.keyText(), event.kv().valueText(), previous);
    }
    progress.advance(digest.build());
  }

  @Override
  public CompletableFuture<Long> lease(String key, int ttlSeconds) {
    return client
        .leases()
        .grantUnattended(Duration.ofSeconds(ttlSeconds))
        .thenCompose(id -> client.kv().put(Put.of(key, "").withLease(id)).thenApply(any -> id));
  }

  @Override
  public CompletableFuture<?> renew(long lease) {
    throw new UnsupportedOperationException("this client renews a lease only continuously");
  }

  @Override
  public StreamProgress keepAlive(long lease) {
    StreamProgress progress = new StreamProgress();
    var unused =
        client
            .leases()
            .keep(lease)
            .thenCompose(
                kept -> {
                  progress.advance(new Digest(1, 0));
                  return kept.lost();
                })
            .whenComplete(
                (loss, failure) -> progress.end(String.valueOf(loss == null ? failure : loss)));
    return progress;
  }

  @Override
  public CompletableFuture<?> revoke(long lease) {
    return client.leases().revoke(lease);
  }

  @Override
  public CompletableFuture<?> lock(String name) {
    return client.locks().acquire(name, LOCK_TTL).thenAccept(held -> lock = held);
  }

  @Override
  public CompletableFuture<?> unlock() {
    return lock.unlock();
  }

  @Override
  public CompletableFuture<?> recover() {
    return CompletableFuture.completedFuture(null);
  }
}
