package dev.balsa.tools.bench.compare;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The users and clients of {@code bench reconnect}, and the writer of their events. */
final class ReconnectLoad implements AutoCloseable {
  private static final String PASSWORD = "reconnect";
  private static final int POLL_MILLIS = 20;

  /** So few that the first log-ins are no storm for any server. */
  private static final int CONNECTING_AT_ONCE = 30;

  /** Discards what closed channels still report after the end. */
  private final ScheduledExecutorService thread =
      new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());

  private final List<ReconnectingClient> clients = new ArrayList<>();
  private final ReconnectingClient.Plan plan;
  private final BalsaClient root;
  private final Duration maxWait;
  private Future<?> lastPut = CompletableFuture.completedFuture(null);
  private Future<?> writer = lastPut;

  /**
   * @param maxWait the longest wait for the clients
   */
  ReconnectLoad(List<String> endpoints, ClusterSecurity security, Duration maxWait)
      throws IOException {
    SslContext tls = security.tls();
    if (tls.sessionContext() instanceof OpenSslSessionContext sessions) {
      sessions.setSessionCacheEnabled(false); // separate programs share no TLS sessions
    }
    this.plan = new ReconnectingClient.Plan(endpoints, tls, thread);
    this.maxWait = maxWait;
    this.root = security.root(endpoints).requestTimeout(maxWait).build();
  }

  /** Enables authentication, connects the clients, and starts to write an event each second. */
  void start(int connections, int users) throws IOException, InterruptedException {
    addUsers(users);
    for (int i = 0; i < connections; i++) {
      ReconnectingClient client = new ReconnectingClient(plan, i, "user" + i % users, PASSWORD);
      clients.add(client);
      thread.execute(client::connect);
      if ((clients.size() % CONNECTING_AT_ONCE == 0 || i == connections - 1)
          && awaitWorking() > 0) {
        throw new IOException("the clients could not connect: " + ask(client::lastFailure));
      }
    }
    writer = thread.scheduleWithFixedDelay(this::write, 0, 1, TimeUnit.SECONDS);
  }

  private void addUsers(int users) {
    Auth auth = root.auth();
    auth.addRole("reader").await();
    auth.allow("reader", new Auth.Grant(Auth.Access.READ, KeyRange.key(ReconnectingClient.KEY)))
        .await();
    for (int i = 0; i < users; i++) {
      auth.addUser("user" + i, PASSWORD).await();
      auth.grantRole("user" + i, "reader").await();
    }
    ClusterSecurity.enable(auth);
  }

  /** Puts may fail in an outage; the key's version counts those that took effect. */
  private void write() {
    if (lastPut.isDone()) {
      lastPut = root.kv().put(ReconnectingClient.KEY, "").exceptionally(inAnOutage -> null);
    }
  }

  /** Waits until all clients work; returns the number of those that do not. */
  long awaitWorking() throws InterruptedException {
    return awaitZero(client -> client.works() ? 0 : 1);
  }

  /** Writes an event, and waits until all clients have all up to it; returns how many they lack. */
  long awaitEvents() throws InterruptedException {
    root.kv().put(ReconnectingClient.KEY, "").await();
    long written = root.kv().get(ReconnectingClient.KEY).await().orElseThrow().version();
    return awaitZero(client -> client.missedEvents(written));
  }

  long lostLeases() {
    return sum(client -> client.hasLostLease() ? 1 : 0);
  }

  /** The attempts to connect and log in so far. */
  long logIns() {
    return sum(ReconnectingClient::logIns);
  }

  private long awaitZero(ToLongFunction<ReconnectingClient> missing) throws InterruptedException {
    long end = System.nanoTime() + maxWait.toNanos();
    long left = sum(missing);
    while (left > 0 && System.nanoTime() - end < 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      left = sum(missing);
    }
    return left;
  }

  private long sum(ToLongFunction<ReconnectingClient> figure) {
    return ask(() -> clients.stream().mapToLong(figure).sum());
  }

  private <T> T ask(Supplier<T> question) {
    return CompletableFuture.supplyAsync(question, thread).join();
  }

  @Override
  public void close() {
    writer.cancel(false);
    CompletableFuture.runAsync(() -> clients.forEach(ReconnectingClient::close), thread).join();
    root.close();
    thread.shutdownNow();
  }
}
