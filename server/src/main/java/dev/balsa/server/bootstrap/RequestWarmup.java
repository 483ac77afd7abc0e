package dev.balsa.server.bootstrap;

import com.google.protobuf.MessageLite;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerPlatform;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.logging.LoggedThread;
import dev.balsa.server.storage.store.HeapStoreLocation;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ResourceBundle;
import java.util.function.BooleanSupplier;

/**
 * Exercises the code of typical client requests once, right after the start of the process, so that
 * the JVM has compiled it when clients need it. The JVM interprets code until it has run some fifty
 * times, which at a few requests per second takes many seconds.
 *
 * <p>The requests go to a second server in this JVM. It keeps its data on the heap and shares
 * neither files nor metrics nor the log with the real one. All threads have the lowest priority.
 */
public final class RequestWarmup {

  /**
   * Beyond what the JVM's thresholds ask for: it compiles the code in steps and in the background,
   * and after 70 rounds a put still took a third longer.
   */
  static final int ROUNDS = 300;

  /**
   * Once clients have sent this much, some hundred requests, the JVM compiles the code for them.
   */
  private static final int CLIENT_BYTES_MAX = 64 << 10;

  /**
   * The JVM ends only 300 ms later if threads are in native code then, as event loops are when they
   * wait. So the process gives them this time to end.
   */
  private static final long END_MILLIS = 300;

  private static final long LEASE = 1;

  private final BooleanSupplier superfluous;

  /** The second server while it runs, else null: this object stays until the process ends. */
  private volatile BalsaServer server;

  private volatile boolean ended;

  /**
   * @param superfluous checked before each round; the warm-up ends when it becomes true
   */
  RequestWarmup(BooleanSupplier superfluous) {
    this.superfluous = superfluous;
  }

  /**
   * Starts the warm-up in the background; it ends early if clients keep the server busy. With a
   * single processor there is none: in a container with a CPU limit, priorities have no effect, and
   * clients would have to wait for it.
   */
  public static void beside(BalsaServer server) {
    if (Runtime.getRuntime().availableProcessors() < 2) {
      return;
    }
    RequestWarmup warmup =
        new RequestWarmup(() -> server.isClosing() || server.bytesFromClients() > CLIENT_BYTES_MAX);
    Thread thread = thread(warmup::runOrLog);
    try {
      Runtime.getRuntime()
          .addShutdownHook(new LoggedThread(() -> warmup.end(thread), new SilentLogger()));
      thread.start();
    } catch (IllegalStateException ending) {
      Log.of(RequestWarmup.class).debug("the process ends before the warm-up", ending);
    }
  }

  /** Ends the warm-up at once, even in the middle of a request, and waits for its thread. */
  void end(Thread thread) {
    ended = true;
    BalsaServer started = server;
    if (started != null) {
      started.abort(() -> {});
    }
    try {
      thread.join(END_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("ThreadPriorityCheck") // the launcher makes the JVM respect it
  private static Thread thread(Runnable task) {
    Thread thread = new LoggedThread(task, new SilentLogger());
    thread.setName("balsa-warm-up");
    thread.setDaemon(true);
    thread.setPriority(Thread.MIN_PRIORITY);
    return thread;
  }

  /** Runs the warm-up. No failure matters to the real server, not even a lack of threads. */
  void runOrLog() {
    try {
      int unused = run();
    } catch (IOException | RuntimeException | Error e) {
      Log.of(RequestWarmup.class).debug("the warm-up was cut short", e);
    }
  }

  /**
   * Starts the second server, sends it requests, and closes it.
   *
   * @return the number of rounds
   */
  int run() throws IOException {
    BalsaServer started = startServer();
    server = started;
    try (MinimalGrpcClient client = new MinimalGrpcClient(started.clientPort())) {
      client.send(
          client.open("Watch/Watch"),
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ClassArchiveWorkload.KEY))
              .build());
      client.call(
          "Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(60).build());
      int leases = client.open("Lease/LeaseKeepAlive");
      MessageLite renewal = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
      int round = 0;
      while (round < ROUNDS && !ended && !superfluous.getAsBoolean()) {
        client.call("KV/Put", ClassArchiveWorkload.PUT);
        client.call("KV/Range", ClassArchiveWorkload.GET);
        client.call("KV/Txn", ClassArchiveWorkload.UPDATE);
        client.send(leases, renewal);
        round++;
      }
      return round;
    } finally {
      server = null;
      started.abort(() -> {});
    }
  }

  private static BalsaServer startServer() throws IOException {
    Path nowhere = Path.of(System.getProperty("java.io.tmpdir"), "balsa-warm-up"); // not created
    return BalsaServer.start(
        CommandLine.parse(
                List.of(
                    "--name=warm-up",
                    "--data-dir=" + nowhere,
                    "--listen-client-urls=http://127.0.0.1:0",
                    "--advertise-client-urls=http://127.0.0.1:2379",
                    "--enable-grpc-gateway=false"),
                Map.of())
            .config(),
        new ServerPlatform(
            new SystemEnvironment(
                "warm-up", SystemEnvironment.SYSTEM_CLOCK, new MemoryDisk(), RequestWarmup::thread),
            new HeapStoreLocation(),
            WalConfig.DEFAULT.withSegmentBytes(1 << 20).withAllocateAheadBytes(0),
            Optional.empty(),
            Optional.empty(),
            true,
            Optional.empty()));
  }

  /** Drops everything, because the second server is none of the operator's concern. */
  private static final class SilentLogger implements System.Logger {
    @Override
    public String getName() {
      return "warm-up";
    }

    @Override
    public boolean isLoggable(Level level) {
      return false;
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
      // dropped
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String format, Object... params) {
      // dropped
    }
  }
}
