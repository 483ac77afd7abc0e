package dev.balsa.server.api.transport;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.env.NettyEventLoops;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Server;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The open sockets for clients, which serve gRPC and HTTP. Thread-safe. */
public final class ClientPort implements AutoCloseable {

  private static final Log LOG = Log.of(ClientPort.class);

  /** Threads that serve all connections. */
  private static final int MAX_THREADS = 8;

  private static final long GRACE_MILLIS = 300;
  private static final long FORCE_MILLIS = 300;

  private final List<OpenListeners> openListeners;
  private final List<SocketAddress> addresses;
  private final List<String> endpoints;
  private final EventLoops loops;
  private final ApiServices api;
  private final Connections connections;
  private final Future<?> ticks;

  private ClientPort(
      ListenSettings settings,
      List<OpenListeners> openListeners,
      EventLoops loops,
      ApiServices api,
      Connections connections) {
    this.connections = connections;
    this.openListeners = List.copyOf(openListeners);
    this.addresses = new ArrayList<>();
    this.endpoints = new ArrayList<>();
    findAddresses(settings.listeners());
    this.loops = loops;
    this.api = api;
    long tickMillis = api.settings().electionTimeoutMillis();
    this.ticks =
        loops
            .group()
            .next()
            .scheduleAtFixedRate(this::tick, tickMillis, tickMillis, TimeUnit.MILLISECONDS);
  }

  Connections connections() {
    return connections;
  }

  private void tick() {
    try {
      api.tick();
    } catch (RuntimeException e) { // Netty would end the timer in silence
      LOG.error("the timer of the services has failed; it will run again", e);
    }
  }

  /** Whether an event loop has ended, or the timer of the services, as they do after an error. */
  public boolean hasDeadThread() {
    return NettyEventLoops.hasEnded(loops.group()) || ticks.isDone();
  }

  /** The error that has ended the timer of the services; null if none has. */
  public Throwable timerError() {
    return ticks.isCancelled() ? null : ticks.cause();
  }

  /** Lists the addresses in the order of the settings, whichever gRPC server has them. */
  private void findAddresses(List<Listener> requested) {
    Map<Listener, Deque<SocketAddress>> found = new HashMap<>();
    for (OpenListeners listening : openListeners) {
      List<SocketAddress> open = listening.addresses();
      for (int i = 0; i < open.size(); i++) {
        found
            .computeIfAbsent(listening.listeners().get(i), same -> new ArrayDeque<>())
            .add(open.get(i));
      }
    }
    for (Listener listener : requested) {
      SocketAddress open = found.get(listener).remove();
      addresses.add(open);
      endpoints.add(listener.endpoint(open));
    }
  }

  /**
   * Opens all sockets and starts serving.
   *
   * @param pages handles HTTP requests; null to serve only gRPC
   * @throws IOException if one of the addresses cannot be listened on; none is open then
   */
  public static ClientPort open(ListenSettings settings, ApiServices api, HttpPages pages)
      throws IOException {
    return open(settings, api, pages, Optional.empty());
  }

  /**
   * The same with another executor for calls.
   *
   * @param calls runs the handlers of gRPC calls; empty for the event loop
   * @throws IOException if one of the addresses cannot be listened on; none is open then
   */
  public static ClientPort open(
      ListenSettings settings, ApiServices api, HttpPages pages, Optional<Executor> calls)
      throws IOException {
    Connections connections = new Connections(api.authorizer(), api.memory());
    EventLoops loops =
        new EventLoops(Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors()));
    List<OpenListeners> openListeners = new ArrayList<>();
    try {
      SocketFiles.clear(Listener.addresses(settings.listeners()));
      GrpcServerFactory factory =
          new GrpcServerFactory(settings, api, pages, loops, calls, connections);
      for (List<Listener> group : groups(settings.listeners())) {
        Server server = factory.create(group);
        openListeners.add(new OpenListeners(server, group));
        loops.sockets().start(server);
      }
      api.serving(true);
      return new ClientPort(settings, openListeners, loops, api, connections);
    } catch (IOException | RuntimeException | Error e) {
      HeapProbe.awaitRoomAfter(e);
      openListeners.forEach(listening -> listening.server().shutdownNow());
      loops.close();
      throw e;
    }
  }

  /** Groups the listeners that one gRPC server can serve. */
  private static List<List<Listener>> groups(List<Listener> listeners) {
    List<List<Listener>> groups = new ArrayList<>();
    for (Listener listener : listeners) {
      groups.stream()
          .filter(group -> group.get(0).isLike(listener))
          .findFirst()
          .orElseGet(
              () -> {
                groups.add(new ArrayList<>());
                return groups.get(groups.size() - 1);
              })
          .add(listener);
    }
    return groups;
  }

  /** The TCP addresses, in the order of the settings, with the actual ports. */
  public List<InetSocketAddress> addresses() {
    return addresses.stream()
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /** The URLs for clients, in the order of the settings, such as {@code https://127.0.0.1:2379}. */
  public List<String> endpoints() {
    return List.copyOf(endpoints);
  }

  /**
   * Starts to stop: no new connections, streams end with "server stopped", calls in progress get
   * {@value #GRACE_MILLIS} ms. Idempotent.
   *
   * @return whether all calls have ended; otherwise the member must answer the remaining ones
   *     before {@link #close}, which would cut them off without one of etcd's errors
   */
  public boolean drain() {
    stopListening(Server::shutdown);
    ticks.cancel(false);
    api.stop();
    return awaitCalls(GRACE_MILLIS);
  }

  /** Closes all connections immediately, without answering calls. Idempotent. */
  public void closeNow() {
    stopListening(Server::shutdownNow);
    ticks.cancel(false);
    api.stop();
  }

  private void stopListening(Consumer<Server> how) {
    loops.sockets().close(() -> openListeners.stream().map(OpenListeners::server).forEach(how));
  }

  private boolean awaitCalls(long millis) {
    try {
      boolean all = true;
      for (OpenListeners listening : openListeners) {
        all &= listening.server().awaitTermination(millis, TimeUnit.MILLISECONDS);
      }
      return all;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Stops, and cuts off the calls that are still in progress. Returns when all threads have ended.
   */
  @Override
  public void close() {
    CloseSteps.runAll(this::drain, this::endRemainingCalls, this::removeSocketFiles, loops::close);
  }

  private void endRemainingCalls() {
    if (!openListeners.stream().allMatch(listening -> listening.server().isTerminated())) {
      stopListening(Server::shutdownNow);
      awaitCalls(FORCE_MILLIS);
    }
  }

  private void removeSocketFiles() {
    for (OpenListeners listening : openListeners) {
      SocketFiles.remove(Listener.addresses(listening.listeners()));
    }
  }
}
