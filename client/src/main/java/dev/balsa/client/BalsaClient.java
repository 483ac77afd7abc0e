package dev.balsa.client;

import dev.balsa.api.HostLibrary;
import dev.balsa.api.WellFormedText;
import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.EngineEndpoints;
import dev.balsa.client.engine.settings.Backoff;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.engine.settings.DurationText;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.EndpointConflict;
import dev.balsa.client.env.EndpointWait;
import dev.balsa.client.env.EnvironmentHolder;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.env.KeyNamespace;
import dev.balsa.client.env.OpenEndpoints;
import dev.balsa.client.env.RangeCopy;
import dev.balsa.client.env.RequestTimeout;
import dev.balsa.client.env.RetriedFunction;
import dev.balsa.client.env.SharedWrites;
import dev.balsa.client.env.StmScope;
import dev.balsa.client.env.TestControl;
import io.grpc.ClientInterceptor;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A client of a Balsa or etcd cluster. It is thread-safe, keeps one connection to each server and
 * reconnects by itself, so one instance is enough for an application.
 *
 * <pre>{@code
 * try (BalsaClient client = BalsaClient.connect("http://127.0.0.1:2379")) {
 *   client.kv().put("greeting", "hello").await();
 *   client.kv().get("greeting").thenAccept(found -> found.ifPresent(System.out::println));
 * }
 * }</pre>
 *
 * <p>A request returns a {@link Reply} immediately: chain callbacks to it, or {@link Reply#await()
 * wait} for it. If thousands of requests are queued already, the method blocks until the servers
 * have caught up, or the request fails if {@link Builder#refuseWhenBusy} is set.
 */
public final class BalsaClient extends EnvironmentHolder implements AutoCloseable {

  private final Engine engine;
  private final PendingWrites pendingWrites;
  private final WatchStreamPool watchStreams;
  private final LeaseRenewer leaseRenewer;
  private final Kv kv;
  private final Watches watches;
  private final Leases leases;
  private final SessionPool sessions;
  private final QueueWatches queues;
  private final Locks locks;
  private final Elections elections;
  private final Cluster cluster;
  private final Maintenance maintenance;
  private final History history;
  private final Auth auth;
  private final RawCalls raw;
  private final MemberSync memberSync;
  private final Optional<LocalFailover> failover;

  private BalsaClient(ClientSettings settings, Optional<LocalChannelFactory> local) {
    super(settings.environment());
    engine = new Engine(settings);
    Calls calls = new Calls(engine);
    pendingWrites = calls.pendingWrites();
    KeyPrefix keys = new KeyPrefix(Bytes.from(settings.namespace()));
    watchStreams = new WatchStreamPool(engine);
    leaseRenewer = new LeaseRenewer(engine);
    engine.restores().onRestore(leaseRenewer::restored);
    engine.restores().onRestore(watchStreams::restored);
    engine.endpoints().supervise(watchStreams);
    engine.endpoints().supervise(leaseRenewer);
    watches = new Watches(watchStreams, keys);
    StmScope stm = ClientEnvironment.shared(this, StmScope.class, StmScope::new);
    kv = new Kv(calls, keys, watches, stm, KeyClaims.of(this), TestControl.of(this));
    var form =
        new FollowerCore.Form<CacheEntry<KeyValue>>(
            Bytes.EMPTY, CacheEntry::of, (kept, now) -> kept.value.equals(now), true);
    RangeCopy.Factory copies = range -> kv.follower((KeyRange) range, form).start();
    var unused = ClientEnvironment.shared(this, RangeCopy.Factory.class, () -> copies);
    SharedWrites writes = new RecipeWrites(calls, kv.writes);
    var unusedWrites = ClientEnvironment.shared(this, SharedWrites.class, () -> writes);
    EndpointWait wait = engine.endpoints()::awaitConnections;
    var unusedToo = ClientEnvironment.shared(this, EndpointWait.class, () -> wait);
    EndpointConflict conflict = () -> engine.endpoints().conflict() != null;
    var unusedAsWell = ClientEnvironment.shared(this, EndpointConflict.class, () -> conflict);
    var unusedEndpoints =
        ClientEnvironment.shared(this, OpenEndpoints.class, () -> new EngineEndpoints(engine));
    RequestTimeout timeout = new RequestTimeout(settings.requestTimeout().toNanos());
    var unusedTimeout = ClientEnvironment.shared(this, RequestTimeout.class, () -> timeout);
    KeyNamespace namespace = new KeyNamespace(settings.namespace());
    var unusedNamespace = ClientEnvironment.shared(this, KeyNamespace.class, () -> namespace);
    leases = new Leases(calls, keys, kv, leaseRenewer);
    sessions = new SessionPool(engine, leases);
    queues = new QueueWatches(engine, kv, watches);
    locks = new Locks(queues, sessions);
    elections = new Elections(queues);
    cluster = new Cluster(calls);
    maintenance = new Maintenance(calls);
    history = new History(calls);
    auth = new Auth(calls);
    raw = new RawCalls(calls);
    memberSync = new MemberSync(engine, cluster);
    memberSync.begin();
    new ZonePreference(engine, watchStreams).begin();
    failover = local.map(member -> new LocalFailover(member, engine, watchStreams, memberSync));
    failover.ifPresent(LocalFailover::begin);
  }

  /**
   * Creates a client of these servers with default settings. It connects in the background.
   *
   * @param endpoints such as {@code http://127.0.0.1:2379}
   */
  public static BalsaClient connect(String... endpoints) {
    return builder().endpoints(endpoints).build();
  }

  /** Returns a builder for a client with other settings. */
  public static Builder builder() {
    HostLibrary.requireThoseOfClient();
    return new Builder();
  }

  /** Returns the API for keys, values and transactions. */
  public Kv kv() {
    return kv;
  }

  /**
   * Calls an observer for each open cache of this client, and then for each new one, on the thread
   * that creates it. Use it to register gauges; the starter for Spring Boot does that by itself.
   */
  public void onCache(Consumer<CacheSize> observer) {
    kv.caches.observe(Objects.requireNonNull(observer, "observer"));
  }

  /** Returns the API for watches. */
  public Watches watches() {
    return watches;
  }

  /** Returns the API for leases. */
  public Leases leases() {
    return leases;
  }

  /** Returns the API for locks, semaphores and barriers. */
  public Locks locks() {
    return locks;
  }

  /** Returns the API for leader elections. */
  public Elections elections() {
    return elections;
  }

  /** Returns the API for cluster membership. */
  public Cluster cluster() {
    return cluster;
  }

  /** Returns the API for status, alarms, defragmentation and snapshots. */
  public Maintenance maintenance() {
    return maintenance;
  }

  /** Returns the API that maps points in time to revisions. */
  public History history() {
    return history;
  }

  /** Returns the API for users and roles. */
  public Auth auth() {
    return auth;
  }

  /**
   * Returns the API for calls with etcd's protobuf messages, for requests that have no method here.
   */
  public RawCalls raw() {
    return raw;
  }

  /** Fetches the member list now and replaces the endpoints with the members' client URLs. */
  public Reply<List<String>> syncMembers() {
    return memberSync.sync();
  }

  /**
   * Returns how often this client has found its cluster restored from a backup or replaced. When
   * the number changes, writes that it has seen may be lost. Revisions and fencing tokens keep
   * growing through Balsa's restores, unless {@code --bump-revision 0} was given; they start lower
   * after etcd's, and may do so in a cluster that was replaced by an empty one.
   *
   * <p>The client notices another cluster ID or, with several endpoints, another founding, a
   * revision that went back, a change that it saw and the cluster does not have, and the return of
   * a lock that it has released. It can miss a restore that keeps the cluster's ID and brings back
   * no such lock, if the cluster is past the client's revision when it reconnects.
   */
  public long restoresDetected() {
    return engine.restores().epoch();
  }

  /** Returns the current endpoints. */
  public List<String> endpoints() {
    return engine.endpoints().names();
  }

  /**
   * Replaces the endpoints. Connections to endpoints that stay in the list are kept. The others are
   * closed after the request timeout, and their watches and renewals move then at the latest.
   */
  public void setEndpoints(List<String> endpoints) {
    engine.endpoints().replace(endpoints);
  }

  /** Whether {@link #close} has been called. */
  public boolean isClosed() {
    return engine.isClosed();
  }

  /**
   * Closes the client with its connections and threads. It first waits up to a second for the
   * writes that it has accepted, also on a thread that has been interrupted. Callers that wait for
   * a lock or an election leave its queue. They, the remaining requests and the watches fail with
   * {@link ClientClosedException}. Leases are reported as lost, which can also be the error of a
   * wait for a lock; the server removes them when they expire. So a lock that is still held is not
   * handed over early, while its owner may be at work.
   */
  @Override
  public void close() {
    RetriedFunction.runOutside(this::shutDown); // what it releases is no write of the caller
  }

  private void shutDown() {
    boolean interrupted = Thread.interrupted();
    try {
      if (!engine.isClosed()) {
        queues.close();
        pendingWrites.awaitBriefly();
      }
      sessions.close();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    failover.ifPresent(LocalFailover::close);
    watchStreams.close();
    leaseRenewer.close();
    engine.close();
    kv.clientClosed();
  }

  /** Builds a client. */
  public static final class Builder extends EnvironmentHolder implements Cloneable {

    private static final Duration MIN_DURATION = Duration.ofMillis(10);

    /** Practically unlimited, but still fits into an {@code int} of milliseconds. */
    private static final Duration MAX_DURATION = Duration.ofDays(20);

    private List<String> endpoints = List.of();
    private Tls tls = Tls.system();
    private Optional<String> authority = Optional.empty();
    private Optional<String> user = Optional.empty();
    private String password = "";
    private Bytes namespace = Bytes.EMPTY;
    private Duration requestTimeout = Duration.ofSeconds(10);
    private Duration connectTimeout = Duration.ofSeconds(3);
    private Duration silenceLimit = Duration.ofMillis(2_500);
    private Backoff reconnect = new Backoff(Duration.ofMillis(100), Duration.ofMillis(800));
    private Duration syncInterval = Duration.ZERO;
    private boolean requireLeader = true;
    private Optional<Executor> executor = Optional.empty();
    private Optional<ChannelFactory> channels = Optional.empty();
    private List<ClientInterceptor> interceptors = List.of();
    private String zone = "";
    private boolean refuseWhenBusy;

    private Builder() {
      super(ClientEnvironment.system());
    }

    /**
     * Sets the servers: {@code http://host:port}, {@code https://host:port}, {@code host:port}, or
     * a Unix domain socket, {@code unix:///path} (with TLS {@code unixs:///path}; Linux only). One
     * string may contain several, separated by commas.
     *
     * <p>They must lead to one cluster. The client asks each for it when it connects. While two
     * clusters with leaders answer, requests fail with an {@link UnavailableException} that names
     * both. It cannot see two clusters behind a single address.
     */
    public Builder endpoints(String... servers) {
      endpoints = Arrays.asList(servers.clone());
      return this;
    }

    /**
     * Sets the TLS settings for {@code https} and {@code unixs} endpoints, or a {@linkplain
     * Tls#secretFile secret}.
     */
    public Builder tls(Tls how) {
      tls = how;
      return this;
    }

    /**
     * Sets the host name that server certificates must contain, if it differs from the endpoint's.
     */
    public Builder authority(String name) {
      authority = Optional.of(name);
      return this;
    }

    /**
     * Sets the user and password. The client logs in with them to get a token, and again when the
     * token expires.
     */
    public Builder user(String name, String secret) {
      user = Optional.of(WellFormedText.require(name));
      password = WellFormedText.require(secret);
      return this;
    }

    /**
     * Adds this prefix to every key. The application does not see the prefix, and can only see keys
     * that have it.
     */
    public Builder namespace(String prefix) {
      KeyClaims.requireSeparator(
          "namespace",
          prefix,
          "keep keys that are stored already with the builder's namespaceWithoutSeparator");
      return namespaceWithoutSeparator(prefix);
    }

    /**
     * Like {@link #namespace}, for a prefix that may end in a letter or digit. The namespace {@code
     * "tenant1"} also has the keys of {@code "tenant10"}.
     */
    public Builder namespaceWithoutSeparator(String prefix) {
      namespace = Bytes.of(prefix);
      return this;
    }

    /** Sets how long a request may take, including all retries. Default: 10 s. */
    public Builder requestTimeout(Duration most) {
      requestTimeout = positive(most);
      return this;
    }

    /** Sets how long connecting to a server may take. Default: 3 s. */
    public Builder connectTimeout(Duration most) {
      connectTimeout = positive(most);
      return this;
    }

    /**
     * Sets how long a server may be silent while a response is due. After that the client sends it
     * a status request; if that is not answered within the same time, the client replaces the
     * connection. Default: 2.5 s. An upload adds 0.1 s for each kilobyte, or 1 s when the request
     * is repeated after such a silence.
     *
     * <p>The steps that fail no request come sooner, and grow with this limit. By default, new
     * requests avoid a silent server after 0.3 s, its reads go to another one after 0.6 s, and
     * watches are checked every 1.8 s.
     */
    public Builder silenceLimit(Duration most) {
      silenceLimit = positive(most);
      return this;
    }

    /**
     * Sets the delay before reconnecting: the first and the longest one. The delay doubles with
     * each failure; up to half of it is taken off at random. Default: 100 ms and 800 ms.
     */
    public Builder reconnectPause(Duration first, Duration most) {
      reconnect = new Backoff(positive(first), positive(most));
      return this;
    }

    /**
     * Fetches the member list at this interval and replaces the endpoints with the members' client
     * URLs. Default: never.
     */
    public Builder syncMembers(Duration interval) {
      syncInterval = positive(interval);
      return this;
    }

    /**
     * Sets whether a watch moves to another server when its server has lost the leader, instead of
     * staying there without events. Default: true.
     */
    public Builder requireLeader(boolean required) {
      requireLeader = required;
      return this;
    }

    /**
     * Sets the executor for callbacks. If callbacks wait for replies or locks, the executor must
     * not run them on the calling thread, and it must have more threads than there are blocked
     * callbacks. By default they run on a pool of platform threads, which grows while they block
     * and ends each thread that has been idle for 10 s. Its threads have the context class loader
     * of the thread that has built the client, and inherit no thread locals. If more than a few
     * thousand callbacks stay blocked, pass {@code Executors.newVirtualThreadPerTaskExecutor()}.
     * Leases are renewed without any executor, but this one reports their loss, and timeouts. With
     * virtual threads, that waits while the application occupies all carriers.
     *
     * <p>Replies complete on this executor, so its other tasks that wait for a reply count as
     * blocked callbacks. So does {@link BalsaClient#close} while a write of several requests is
     * pending, such as a put with a TTL. If you pass the common pool itself, the client's own
     * threads stand in when it has no spare thread left. With an executor that might wrap it, which
     * is any but a {@link java.util.concurrent.ThreadPoolExecutor}, a task that then begins to wait
     * gets the pool's {@link java.util.concurrent.RejectedExecutionException}, as with any future.
     * If it waits for a write, which goes on, it gets an {@link OutcomeUnknownException} instead,
     * except from a plain future such as that of {@code allOf}: its write may take effect, too. A
     * request of such a task fails with the pool's exception, and without effect, if the queue is
     * full and only callbacks could drain it, as with puts with a TTL.
     */
    public Builder executor(Executor callbacks) {
      executor = Optional.of(callbacks);
      return this;
    }

    /**
     * Makes requests fail with {@link RetryLaterException} instead of blocking the calling thread
     * when thousands of requests are queued already. By default, the method blocks until the queue
     * is shorter and then returns its {@link Reply}, so a loop may send any number of requests
     * without waiting for responses. The client keeps 1,024 in flight and queues about 8,000 more.
     * Time in the queue does not count towards a request's timeout as long as servers answer
     * others, and the threads that run callbacks are never blocked.
     */
    public Builder refuseWhenBusy() {
      refuseWhenBusy = true;
      return this;
    }

    /**
     * Prefers members in this zone for reads and watches: those that were started with this label
     * as {@code --balsa-zone}. Other members are used while none of them is available. Writes go to
     * any member.
     */
    public Builder zone(String label) {
      zone = label.strip();
      return this;
    }

    /** Sets a factory for gRPC channels, to use another transport than TCP. */
    public Builder channels(ChannelFactory factory) {
      channels = Optional.of(factory);
      return this;
    }

    /**
     * Adds gRPC interceptors, for metrics, tracing or extra headers. They see each attempt of a
     * request as a call of its own. The first interceptor given sees a call first.
     *
     * <p>They see the values of the caller's {@code io.grpc.Context}, except in requests that
     * several callers share or that have waited for a lease. Cancelling that context does not
     * cancel a request; cancel its reply instead.
     */
    public Builder interceptors(ClientInterceptor... observers) {
      interceptors = List.of(observers);
      return this;
    }

    /** Returns a builder with the same settings; changes to one do not affect the other. */
    public Builder copy() {
      try {
        return (Builder) clone();
      } catch (CloneNotSupportedException e) {
        throw new AssertionError(e);
      }
    }

    /** Creates the client. It connects in the background. */
    public BalsaClient build() {
      Optional<LocalChannelFactory> local =
          channels
              .filter(LocalChannelFactory.class::isInstance)
              .map(LocalChannelFactory.class::cast);
      return new BalsaClient(
          new ClientSettings(
              endpoints,
              tls.forEngine(),
              authority,
              user,
              password,
              namespace.toByteString(),
              requestTimeout,
              connectTimeout,
              silenceLimit,
              reconnect,
              syncInterval,
              requireLeader,
              executor,
              channels.map(factory -> factory::builderFor),
              local.map(FactoryMember::new),
              interceptors,
              zone,
              refuseWhenBusy,
              ClientEnvironment.of(this)),
          local);
    }

    private static Duration positive(Duration duration) {
      if (duration.compareTo(MIN_DURATION) < 0) {
        throw new IllegalArgumentException(
            "shorter than " + DurationText.of(MIN_DURATION) + ": " + DurationText.of(duration));
      }
      return duration.compareTo(MAX_DURATION) > 0 ? MAX_DURATION : duration;
    }
  }
}
