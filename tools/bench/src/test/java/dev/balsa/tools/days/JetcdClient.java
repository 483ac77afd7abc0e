package dev.balsa.tools.days;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A client of jetcd, with its default retries. */
final class JetcdClient implements RealClient {
  private static final int LOCK_TTL_SECONDS = 3600;

  private final Client client;
  private volatile ByteSequence lockKey;

  private JetcdClient(Client client) {
    this.client = client;
  }

  static Factory factory() {
    List<Client> clients = new ArrayList<>();
    return new Factory() {
      @Override
      public CompletableFuture<RealClient> connect(List<String> endpoints) {
        Client client =
            Client.builder()
                .endpoints(endpoints.stream().map(each -> "http://" + each).toArray(String[]::new))
                .user(bytes("root"))
                .password(bytes(ChartCluster.PASSWORD))
                // Also the time for a first renewal, in which jetcd has to start Vert.x.
                .keepaliveTimeout(Duration.ofMinutes(1))
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        clients.add(client);
        return client.getKVClient().get(bytes("log-in")).thenApply(any -> new JetcdClient(client));
      }

      @Override
      public void close() {
        clients.forEach(Client::close);
      }
    };
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static Digest digest(GetResponse response) {
    Digest.Builder digest = new Digest.Builder();
    response.getKvs().forEach(kv -> digest.add(kv.getKey().toString(), kv.getValue().toString()));
    return digest.build();
  }

  @Override
  public CompletableFuture<?> put(String key, String value) {
    return client.getKVClient().put(bytes(key), bytes(value));
  }

  @Override
  public CompletableFuture<Digest> get(String key) {
    return client.getKVClient().get(bytes(key)).thenApply(JetcdClient::digest);
  }

  @Override
  public CompletableFuture<Digest> list(String prefix, boolean byValue) {
    GetOption.Builder option = GetOption.builder().isPrefix(true);
    if (byValue) {
      option.withSortField(GetOption.SortTarget.VALUE).withSortOrder(GetOption.SortOrder.ASCEND);
    }
    return client.getKVClient().get(bytes(prefix), option.build()).thenApply(JetcdClient::digest);
  }

  @Override
  public StreamProgress watch(String prefix, long revision, boolean previousValues) {
    WatchOption option =
        WatchOption.builder()
            .isPrefix(true)
            .withRevision(revision)
            .withPrevKV(previousValues)
            .withCreateNotify(true)
            .build();
    EventListener listener = new EventListener();
    listener.watcher.complete(client.getWatchClient().watch(bytes(prefix), option, listener));
    return listener.progress;
  }

  @Override
  public CompletableFuture<Long> lease(String key, int ttlSeconds) {
    return client
        .getLeaseClient()
        .grant(ttlSeconds)
        .thenCompose(lease -> attach(key, lease.getID()));
  }

  private CompletableFuture<Long> attach(String key, long lease) {
    PutOption option = PutOption.builder().withLeaseId(lease).build();
    return client.getKVClient().put(bytes(key), ByteSequence.EMPTY, option).thenApply(any -> lease);
  }

  @Override
  public CompletableFuture<?> renew(long lease) {
    return client.getLeaseClient().keepAliveOnce(lease);
  }

  @Override
  public StreamProgress keepAlive(long lease) {
    RenewalObserver observer = new RenewalObserver();
    client.getLeaseClient().keepAlive(lease, observer);
    return observer.progress;
  }

  @Override
  public CompletableFuture<?> revoke(long lease) {
    return client.getLeaseClient().revoke(lease);
  }

  @Override
  public CompletableFuture<?> lock(String name) {
    return client
        .getLeaseClient()
        .grant(LOCK_TTL_SECONDS)
        .thenCompose(lease -> client.getLockClient().lock(bytes(name), lease.getID()))
        .thenAccept(lock -> lockKey = lock.getKey());
  }

  @Override
  public CompletableFuture<?> unlock() {
    return client.getLockClient().unlock(lockKey);
  }

  @Override
  public CompletableFuture<?> recover() {
    return CompletableFuture.completedFuture(null);
  }

  /** jetcd also reports the errors after which it resumes, so only a closed watcher has failed. */
  private static final class EventListener implements Watch.Listener {
    final StreamProgress progress = new StreamProgress();
    final CompletableFuture<Watch.Watcher> watcher = new CompletableFuture<>();
    private final Digest.Builder digest = new Digest.Builder();
    private long revision;
    private volatile String lastError = "no error";

    @Override
    public synchronized void onNext(WatchResponse response) {
      long seen = revision; // jetcd may resume at a revision that it has delivered
      for (WatchEvent event : response.getEvents()) {
        if (event.getKeyValue().getModRevision() > seen) {
          revision = event.getKeyValue().getModRevision();
          digest.add(
              event.getKeyValue().getKey().toString(),
              event.getKeyValue().getValue().toString(),
              event.getPrevKV().getValue().toString());
        }
      }
      progress.advance(digest.build());
    }

    @Override
    public void onError(Throwable error) {
      lastError = error.getMessage();
    }

    @Override
    public void onCompleted() {
      if (watcher.join().isClosed()) {
        progress.end(lastError);
      }
    }
  }

  /** After an error jetcd goes on renewing, until the lease's time is over. */
  private static final class RenewalObserver implements StreamObserver<LeaseKeepAliveResponse> {
    final StreamProgress progress = new StreamProgress();
    private final AtomicLong renewals = new AtomicLong();
    private volatile String lastError = "no error";

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
      progress.advance(new Digest(renewals.incrementAndGet(), 0));
    }

    @Override
    public void onError(Throwable error) {
      lastError = error.getMessage();
    }

    @Override
    public void onCompleted() {
      progress.end(lastError);
    }
  }
}
