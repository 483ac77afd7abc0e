package dev.balsa.server.api.services;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.CallObservers;
import dev.balsa.server.api.calls.CallPolicy;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.OpenStreams;
import dev.balsa.server.api.calls.PiecewiseResponses;
import dev.balsa.server.api.calls.UnknownMethods;
import dev.balsa.server.api.calls.WaitingCalls;
import dev.balsa.server.api.console.LazyConsole;
import dev.balsa.server.api.recipe.CleanUpRetries;
import dev.balsa.server.api.recipe.GrantedKeys;
import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.memory.JvmHeap;
import dev.balsa.server.platform.memory.MemoryPlan;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Attributes;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * All gRPC services of one member, ready to be added to any gRPC server whose executor is {@code
 * directExecutor}: no handler ever blocks. Thread-safe.
 */
public final class ApiServices {

  private final OpenStreams streams;
  private final WaitingCalls waiting;
  private final MemoryAccount memory;
  private final CleanUpRetries cleanUps = new CleanUpRetries();
  private final HealthService health = new HealthService();
  private final ConsoleService console = new ConsoleService();
  private final ApiSettings settings;
  private final UsageMeter usage;
  private final PiecewiseResponses piecewise;
  private final CallAuthorizer authorizer;
  private final Predicate<Runnable> background;
  private final List<ServerServiceDefinition> services;
  private final UnknownMethods unknownMethods;
  private final boolean traced;
  private final Clock clock;
  private final KeepAliveHandler keepAlives;
  private final TokenUseReporter tokenUses;
  private final AuthService auth;

  /** The services of a member without tracing and audit log. */
  public ApiServices(MemberApi memberApi, ApiSettings settings, Metrics metrics, Clock clock) {
    this(memberApi, settings, metrics, clock, CallObservers.NONE);
  }

  /**
   * @param observers tracing and the audit log
   */
  public ApiServices(
      MemberApi memberApi,
      ApiSettings settings,
      Metrics metrics,
      Clock clock,
      CallObservers observers) {
    this(
        memberApi,
        settings,
        metrics,
        clock,
        observers,
        new MemoryAccount(MemoryPlan.ofServer(JvmHeap.maxBytes()), () -> 0));
  }

  /**
   * @param memory counts the work of these services and of their ports
   */
  public ApiServices(
      MemberApi memberApi,
      ApiSettings settings,
      Metrics metrics,
      Clock clock,
      CallObservers observers,
      MemoryAccount memory) {
    this.memory = memory;
    this.waiting = new WaitingCalls(memory);
    this.traced = observers.tracing() != null;
    this.clock = clock;
    this.background = memberApi.background()::execute;
    ApiContext context = new ApiContext(memberApi, settings, metrics, clock, observers, memory);
    this.usage = context.usage();
    this.piecewise = context.piecewise();
    this.authorizer = context.authorizer();
    this.settings = settings;
    this.streams = new OpenStreams(memberApi.cluster());
    MethodBinder binder = new MethodBinder(context, streams);
    ClusterService cluster = new ClusterService(context);
    ServerServiceDefinition kv = new KvService(context).bind(binder);
    this.keepAlives = new KeepAliveHandler(context);
    this.tokenUses = new TokenUseReporter(context);
    this.auth = new AuthService(context);
    ServerServiceDefinition leases = new LeaseService(context).bind(binder, keepAlives);
    this.services =
        List.of(
            kv,
            new WatchService(context).bind(binder),
            leases,
            new WritesService(context).bind(binder, kv, leases),
            cluster.bind(binder),
            cluster.bindObservers(binder),
            auth.bind(binder),
            new MaintenanceService(context).bind(binder),
            new HistoryService(context).bind(binder),
            new AutopilotService(context).bind(binder),
            new MoveService(context).bind(binder),
            new LockService(context, waiting, cleanUps, new GrantedKeys()).bind(binder),
            new ElectionService(context, waiting, cleanUps, new GrantedKeys()).bind(binder),
            console.bind(binder),
            health.bind(binder));
    this.unknownMethods =
        new UnknownMethods(
            context,
            services.stream()
                .map(service -> service.getServiceDescriptor().getName())
                .collect(Collectors.toSet()));
  }

  /** Serves the calls of a console, which in turn needs {@link #usage}. */
  public void show(LazyConsole shown) {
    console.show(shown);
  }

  /** The cost of the calls of the last seconds. */
  public UsageMeter usage() {
    return usage;
  }

  /** Checks the credentials of callers. */
  public CallAuthorizer authorizer() {
    return authorizer;
  }

  /** The memory of the work under way. */
  public MemoryAccount memory() {
    return memory;
  }

  /** The services. */
  public List<ServerServiceDefinition> services() {
    return services;
  }

  /** The names of the metadata that unary calls read; empty if tracing reads all of it. */
  public Optional<Set<String>> metadataRead() {
    if (traced) {
      return Optional.empty();
    }
    Set<String> names = new TreeSet<>(Credentials.METADATA);
    names.addAll(CallPolicy.METADATA);
    return Optional.of(names);
  }

  /** Answers calls of all other methods. */
  public HandlerRegistry unknownMethods() {
    return unknownMethods;
  }

  /** Adds an HTTP request to the audit log whose path belongs to no method. */
  public void logUnknownPath(String path, Metadata headers, Attributes connection) {
    unknownMethods.log(path, headers, connection, Status.Code.NOT_FOUND);
  }

  /**
   * Runs a task, such as a long read, that would hold up the connections of an event loop.
   *
   * @return false if too many tasks are waiting already; the task was not taken
   */
  public boolean execute(Runnable task) {
    return background.test(task);
  }

  /** The limits that the services enforce. */
  public ApiSettings settings() {
    return settings;
  }

  /** Sets the serving status of the health service; it starts as not serving. */
  public void serving(boolean serves) {
    health.set(serves);
  }

  /**
   * Called once per election timeout, by one thread: ends streams that need a leader if there is
   * none, renews the places of calls that wait for a lock, repeats failed deletes of such places,
   * reports the use of tokens, expires cached passwords, and gives up stalled responses.
   */
  public void tick() {
    streams.tick();
    waiting.tick(clock.nanoTime());
    cleanUps.tick();
    keepAlives.tick();
    tokenUses.tick();
    auth.tick();
    piecewise.tick(clock.nanoTime());
  }

  /**
   * Ends all streams and all calls that wait for a lock or an election with "server stopped",
   * including later ones. Other calls in progress go on.
   */
  public void stop() {
    CloseSteps.runAll(() -> health.set(false), streams::stop, waiting::stop);
  }

  /** The number of open streaming calls. */
  public int openStreams() {
    return streams.size();
  }
}
