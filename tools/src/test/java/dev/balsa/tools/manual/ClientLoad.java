package dev.balsa.tools.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Lease;
import dev.balsa.client.Tls;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchIterator;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.OutputLines;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Balsa's Java client and etcd's Go client, each of which writes, reads, watches and renews a lease
 * all the time. Their timeouts are long, so that a busy machine fails no request.
 */
final class ClientLoad implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Enough for each client to reach each member. */
  private static final int ROUNDS = 10;

  private final String endpoints;
  private final Path goProgram;
  private final List<String> problems = new CopyOnWriteArrayList<>();
  private final Progress javaProgress = new Progress("Java");
  private final Progress goProgress = new Progress("Go");
  private Security security;
  private String login;
  private JavaClient java;
  private GoClient go;

  /** The TLS settings of the Java client, and the same as flags of the Go client. */
  record Security(Tls java, List<String> go) {

    static final Security NONE = new Security(Tls.system(), List.of());

    static Security trusting(Path authorities) {
      return new Security(Tls.trusting(authorities), List.of("-cacert=" + authorities));
    }

    /** The Go client gets the files of {@code balsautl certificates}. */
    static Security ofSecret(Path secret, Path certificates) {
      return new Security(
          Tls.secretFile(secret),
          List.of(
              "-cacert=" + certificates.resolve("ca.pem"),
              "-cert=" + certificates.resolve("client.pem"),
              "-cert-key=" + certificates.resolve("client.key")));
    }
  }

  /** Counts the lines of the protocol in {@code load/main.go}. */
  private final class Progress {
    private final String client;
    private final AtomicLong rounds = new AtomicLong();
    private long lastNanos;
    private long longestNanos;

    Progress(String client) {
      this.client = client;
    }

    synchronized void report(String line) {
      if (line.equals("ok")) {
        long now = System.nanoTime();
        longestNanos = rounds.getAndIncrement() == 0 ? 0 : Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
      } else {
        problems.add(client + " " + line);
      }
    }

    void awaitMore() {
      long goal = rounds.get() + ROUNDS;
      Eventually.value(
          "more rounds of the " + client + " client",
          () -> rounds + " rounds, " + problems,
          seen -> rounds.get() >= goal);
    }

    @Override
    public synchronized String toString() {
      return "%s: %s rounds, the longest %d ms".formatted(client, rounds, longestNanos / 1_000_000);
    }
  }

  /**
   * Starts both clients.
   *
   * @param login {@code NAME:PASSWORD} of a user who may write below {@code app/}; empty for none
   */
  ClientLoad(Path goProgram, String endpoints, Security security, String login) throws IOException {
    this.goProgram = goProgram;
    this.endpoints = endpoints;
    this.security = security;
    this.login = login;
    go = new GoClient();
    java = new JavaClient();
  }

  /** Builds the program with etcd's Go client. */
  static Path buildGoProgram(Path directory) throws IOException, InterruptedException {
    Path program = directory.resolve("go-load");
    ProcessBuilder builder =
        new ProcessBuilder(
                Program.GO.path().toString(), "build", "-buildvcs=false", "-o", program.toString())
            .directory(Page.ROOT.resolve("tools/bench/src/test/go/load").toFile())
            .redirectErrorStream(true);
    builder.environment().put("CGO_ENABLED", "0");
    Process build = builder.start();
    String output = new String(build.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, build.waitFor(), output);
    return program;
  }

  /** Waits until both clients have completed some more rounds. */
  void awaitProgress() {
    javaProgress.awaitMore();
    goProgress.awaitMore();
  }

  /** Restarts the Go client, which reads the authorities again. */
  void restartGoClient() throws IOException {
    go.close();
    go = new GoClient();
    goProgress.awaitMore();
  }

  /** Restarts one client after the other with other TLS settings. */
  void restartWith(Security newSecurity) throws IOException {
    security = newSecurity;
    restartAs(login);
  }

  /** Restarts one client after the other with another login. */
  void restartAs(String newLogin) throws IOException {
    login = newLogin;
    restartGoClient();
    java.close();
    java = new JavaClient();
    javaProgress.awaitMore();
  }

  /** The failed requests and the lost watches and leases so far, such as "Go failed: …". */
  List<String> problems() {
    return List.copyOf(problems);
  }

  @Override
  public void close() {
    go.close();
    java.close();
    System.out.println(javaProgress + "; " + goProgress + "; problems: " + problems.size());
  }

  private final class GoClient {
    private final Process process;
    private final Thread reader;

    GoClient() throws IOException {
      List<String> command =
          new ArrayList<>(
              List.of(
                  goProgram.toString(),
                  "-endpoints=" + endpoints,
                  "-user=" + login,
                  "-key=app/go"));
      command.addAll(security.go());
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
      reader = new OutputLines(1).follow(process, goProgress::report, () -> {});
    }

    void close() {
      process.toHandle().destroy(); // leaves the output open for its last lines
      join(reader);
    }
  }

  private final class JavaClient {
    private final BalsaClient client;
    private final Thread thread = new Thread(this::run, "load");
    private volatile boolean done;

    JavaClient() {
      String[] user = login.split(":", 2);
      BalsaClient.Builder builder =
          BalsaClient.builder()
              .endpoints(endpoints.split(",", -1))
              .tls(security.java())
              .requestTimeout(TIMEOUT);
      client = (login.isEmpty() ? builder : builder.user(user[0], user[1])).build();
      thread.start();
    }

    private void run() {
      try {
        Lease lease = client.leases().grant(TIMEOUT.multipliedBy(2)).await();
        long first = lease.put("app/lease", "").await().revision();
        try (WatchIterator watch =
            client.watches().iterate(Watch.key("app/java").fromRevision(first))) {
          while (!done && lease.isAlive()) {
            round(watch);
            Site.pause();
          }
        }
        if (!done) {
          javaProgress.report("ended: the lease is lost");
        }
      } catch (RuntimeException e) {
        javaProgress.report("ended: " + e);
      }
    }

    private void round(WatchIterator watch) {
      try {
        client.kv().put("app/java", "x").await();
        client.kv().get("app/java").await();
      } catch (BalsaException e) {
        javaProgress.report("failed: " + e);
        return;
      }
      javaProgress.report(watch.poll(TIMEOUT).isPresent() ? "ok" : "ended: the watch is silent");
    }

    void close() {
      done = true;
      join(thread);
      client.close();
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
