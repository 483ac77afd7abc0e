package dev.balsa.jepsen.live.scenario;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.jepsen.live.client.LiveConnections.Account;
import dev.balsa.jepsen.live.tls.Guests;
import dev.balsa.jepsen.live.tls.MemorySample;
import dev.balsa.jepsen.live.tls.MemoryTrend;
import dev.balsa.jepsen.live.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The additional work in a run over TLS: users, {@link Guests}, and a look at the first member's
 * memory at intervals, which must stay flat.
 */
final class TlsSoak implements AutoCloseable {

  static final List<String> FLAGS = List.of("--bcrypt-cost=6");

  private static final Account ROOT = new Account("root", "secret");

  /** Only root may compact. */
  private static final Account CLIENT = new Account("app", "secret-too");

  private final ScenarioRun run;
  private final URI server;
  private final Guests guests;
  private final List<MemorySample> samples = new ArrayList<>();
  private final long startNanos = System.nanoTime();
  private long operations;

  /** Enables authentication, logs the run's clients in, and starts the guests. */
  TlsSoak(ScenarioRun run) throws IOException, InterruptedException {
    this.run = run;
    server = URI.create("https://127.0.0.1:" + run.cluster.clientPort(0));
    TlsFiles tls = run.setup.tls();
    run.awaitLeader();
    try (BalsaClient admin = tls.client(server.toString(), false).build()) {
      Auth auth = admin.auth();
      auth.addRole("root").await();
      for (Account account : List.of(ROOT, CLIENT)) {
        auth.addUser(account.name(), account.password()).await();
        auth.grantRole(account.name(), "root").await();
      }
      Guests.addUsers(auth);
      auth.enable().await();
    }
    run.belongTo(CLIENT, ROOT);
    guests = new Guests(tls, server, run.random.split(), what -> run.journal().violation(what));
    System.out.println(MemorySample.HEADINGS);
  }

  /** Called after each round: takes a sample if one is due. */
  void sampleIfDue(ScenarioResult round) {
    operations += round.writes() + round.reads();
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    if (seconds < (long) samples.size() * run.setup.sampleSeconds()) {
      return;
    }
    try {
      URI metrics = server.resolve("/metrics");
      long pid = run.cluster.process(0).pid();
      MemorySample sample = MemorySample.of(pid, metrics, guests.http(), seconds, operations);
      System.out.println(sample.row());
      samples.add(sample);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted while reading the metrics", e);
    }
  }

  /** Whether the member's memory was flat; prints why. */
  boolean wasFlat() {
    MemoryTrend trend = MemoryTrend.of(samples);
    trend.lines().forEach(System.out::println);
    return trend.flat();
  }

  @Override
  public void close() {
    guests.close();
  }
}
