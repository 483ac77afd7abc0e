package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An embedded Balsa cluster inside this JVM: one or more members, on the heap or in a directory,
 * with or without ports.
 *
 * <pre>{@code
 * try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
 *   balsa.client().kv().put("greeting", "hello").await();
 * }
 *
 * try (EmbeddedBalsa balsa =
 *     EmbeddedBalsa.builder()
 *         .members(3)                                   // default: 1
 *         .directory(Path.of("data"))                   // default: on the heap
 *         .listen()                                     // default: no port
 *         .flag("auto-compaction-retention", "1h")      // any etcd flag
 *         .log(System.getLogger("balsa"))               // default: errors only
 *         .start()) {
 *   connect(balsa.endpoints());                        // any etcd client
 * }
 * }</pre>
 *
 * <p>With {@link Builder#observerOf(String...)} the single member is a read replica of a cluster
 * that runs elsewhere.
 *
 * <p>Clients in this JVM need no port: {@link #client()} uses gRPC's in-process transport. The
 * members also communicate within the JVM. By default their heartbeat interval (50 ms) and election
 * timeout (500 ms) are shorter than etcd's; flags change that.
 *
 * <p>Thread-safe. Any number of instances may run in one JVM. All threads are daemons; after {@link
 * #close()} none of the instance's threads, ports, file handles or native memory is left, and no
 * static field refers to it.
 *
 * <p>Members with a directory, and observers, load RocksDB. Its native library and its few
 * background threads stay until the JVM ends, once for each class loader that loads it. If you
 * redeploy an application in a running JVM, put {@code rocksdbjni} on the container's shared class
 * path.
 */
public final class EmbeddedBalsa implements AutoCloseable {

  private final EmbeddedPlan plan;
  private final List<EmbeddedMember> members;
  private final Optional<Faults> faults;
  private BalsaClient client;
  private boolean closed;

  private EmbeddedBalsa(EmbeddedPlan plan, List<EmbeddedMember> members, Optional<Faults> faults) {
    this.plan = plan;
    this.members = List.copyOf(members);
    this.faults = faults;
  }

  /** Starts one member on the heap without a port, and returns when it serves clients. */
  public static EmbeddedBalsa start() {
    return builder().start();
  }

  /** Returns a builder for a cluster with other settings than those of {@link #start()}. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns a client connected to all members. Each call returns the same client, or a new one if
   * the caller has closed it; it is closed together with the servers.
   *
   * @throws IllegalStateException after {@link #close()}
   */
  public synchronized BalsaClient client() {
    requireOpen();
    if (client == null || client.isClosed()) {
      client = clientBuilder().build();
    }
    return client;
  }

  /**
   * Returns a builder for a client of all members with settings of its own. The caller closes the
   * clients it builds.
   */
  public BalsaClient.Builder clientBuilder() {
    BalsaClient.Builder builder =
        plan.observed()
            .map(ObservedCluster::clientBuilder)
            .orElseGet(BalsaClient::builder)
            .endpoints(
                members.stream()
                    .map(member -> member.addresses().clientUrl())
                    .toArray(String[]::new));
    if (InProcessTransport.isUsable()) {
      return builder.channels(this::channelTo);
    }
    return plan.clientScheme().equals("https") ? builder.tls(EmbeddedTls.of(members)) : builder;
  }

  private ManagedChannelBuilder<?> channelTo(String endpoint) {
    if (plan.observed().isPresent()) {
      return members.get(0).channelBuilder(); // also after a sync with the cluster's member list
    }
    return members.stream()
        .filter(member -> member.addresses().clientUrl().equals(endpoint))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no member has this address: " + endpoint))
        .channelBuilder();
  }

  /**
   * Returns the client URLs of the members for clients in other processes, such as {@code
   * http://127.0.0.1:32769}.
   *
   * @throws IllegalStateException if no port was requested
   */
  public List<String> endpoints() {
    return members.stream().map(EmbeddedMember::endpoint).toList();
  }

  /** Returns all members, including stopped ones. */
  public List<EmbeddedMember> members() {
    return members;
  }

  /**
   * Returns one member.
   *
   * @param index from 0
   */
  public EmbeddedMember member(int index) {
    return members.get(index);
  }

  /** Returns the member that considers itself leader; empty while there is none. */
  public Optional<EmbeddedMember> leader() {
    return members.stream().filter(EmbeddedMember::isLeader).findFirst();
  }

  /**
   * Returns the faults that can be injected into this cluster.
   *
   * @throws IllegalStateException unless {@link Builder#breakable()} was called
   */
  public Faults faults() {
    return faults.orElseThrow(
        () ->
            new IllegalStateException(
                "fault injection requires EmbeddedBalsa.builder().breakable()"));
  }

  /** Whether faults can be injected with {@link #faults()}. */
  public boolean isBreakable() {
    return faults.isPresent();
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("closed");
    }
  }

  /**
   * Stops all members and discards the data on the heap. An observer without a directory leaves its
   * cluster. Idempotent.
   */
  @Override
  public void close() {
    BalsaClient last;
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      last = client;
    }
    if (last != null) {
      last.close();
    }
    faults.ifPresent(Faults::resumeAll);
    Map<String, EmbeddedPlan.Step> steps = new LinkedHashMap<>();
    members.forEach(member -> steps.put("stop " + member.name(), member::stopWithCluster));
    try {
      plan.runAll(steps);
      plan.observed().ifPresent(cluster -> plan.run("leave", () -> members.get(0).leave(cluster)));
    } finally {
      plan.heapFiles().delete();
    }
  }

  /**
   * Configures an {@link EmbeddedBalsa}; every method returns the builder itself. Not thread-safe.
   */
  public static final class Builder {

    /** How often to try other free ports when another process took a chosen one first. */
    private static final int PORT_ATTEMPTS = 5;

    private int size = 1;
    private Optional<BalsaClient.Builder> observed = Optional.empty();
    private Optional<Path> directory = Optional.empty();
    private List<Integer> ports = List.of();
    private boolean anyPorts;
    private final Map<String, String> flags = new LinkedHashMap<>();
    private System.Logger log = new ErrorsOnlyLog();
    private boolean breakable;

    private Builder() {}

    /** Sets the number of members; 1 by default. */
    public Builder members(int count) {
      if (count < 1) {
        throw new IllegalArgumentException("members: " + count);
      }
      size = count;
      return this;
    }

    /**
     * Makes the member an observer of a running cluster: a replica without a vote that answers
     * reads and watches in this JVM, and forwards writes to the leader. At its start it adds itself
     * to the cluster. With a {@link #directory} it continues after a restart with the data that it
     * has; without one it uses a temporary directory, and leaves the cluster when it is closed.
     *
     * @param endpoints client URLs of the cluster, such as {@code http://10.0.0.1:2379}
     */
    public Builder observerOf(String... endpoints) {
      return observerOf(BalsaClient.builder().endpoints(endpoints));
    }

    /**
     * Like {@link #observerOf(String...)}, for a cluster with TLS or users. To add and remove the
     * observer, the user needs the role {@code root}, unless an operator has added the observer
     * with the URL in the flag {@code initial-advertise-peer-urls}.
     *
     * @param cluster connects to the cluster; {@link EmbeddedBalsa#client()} has the same user and
     *     settings
     */
    public Builder observerOf(BalsaClient.Builder cluster) {
      observed = Optional.of(cluster.copy());
      return this;
    }

    /**
     * Keeps all data in this directory, so that the next start finds it again; on the heap by
     * default. With several members, each has its own subdirectory.
     */
    public Builder directory(Path where) {
      directory = Optional.of(where);
      return this;
    }

    /** Opens a free client port for each member, on the loopback interface. */
    public Builder listen() {
      anyPorts = true;
      return this;
    }

    /** Opens these client ports, one for each member, on the loopback interface. */
    public Builder listen(int... chosen) {
      anyPorts = false;
      ports = java.util.Arrays.stream(chosen).boxed().toList();
      return this;
    }

    /**
     * Sets any etcd flag for all members. With {@code cert-file} or {@code auto-tls} the ports that
     * {@link #listen()} opens use TLS; the in-process transport needs none.
     *
     * @param name without dashes, such as {@code quota-backend-bytes}
     */
    public Builder flag(String name, String value) {
      flags.put(name, value);
      return this;
    }

    /**
     * Sets the logger for the members' log. By default, errors go to the JVM's log and everything
     * else is dropped.
     */
    public Builder log(System.Logger logger) {
      log = logger;
      return this;
    }

    /** Enables {@link EmbeddedBalsa#faults()}; only for members on the heap. */
    public Builder breakable() {
      breakable = true;
      return this;
    }

    /**
     * Starts the cluster and returns when all members serve clients.
     *
     * @throws dev.balsa.server.config.ConfigException if the flags are invalid or contradict each
     *     other
     * @throws IllegalArgumentException if a flag would have no effect, or contradicts another
     *     setting
     * @throws java.io.UncheckedIOException if a member cannot start because a port or directory is
     *     in use, files are damaged, or the directory holds a cluster of other members; the message
     *     is one readable line
     */
    public EmbeddedBalsa start() {
      FlagCheck.ports(anyPorts ? List.of() : ports, flags);
      if (!anyPorts && (InProcessTransport.isUsable() || !ports.isEmpty())) {
        return start(ports);
      }
      for (int attempt = 1; ; attempt++) {
        try {
          return start(FreePorts.choose(size));
        } catch (java.io.UncheckedIOException e) {
          if (attempt == PORT_ATTEMPTS
              || !String.valueOf(e.getMessage()).startsWith("cannot listen")) {
            throw e;
          }
        }
      }
    }

    private EmbeddedBalsa start(List<Integer> chosen) {
      if (!chosen.isEmpty() && chosen.size() != size) {
        throw new IllegalArgumentException(chosen.size() + " ports for " + size + " members");
      }
      Optional<Path> home = FlagCheck.directory(directory, flags);
      HeapFiles files =
          HeapFiles.make(
              home.isPresent() ? Map.of() : flags, home.isEmpty() && observed.isPresent());
      EmbeddedBalsa balsa;
      try {
        balsa =
            ClusterAssembler.of(
                new EmbeddedPlan(
                    size,
                    observed.map(ObservedCluster::new),
                    home,
                    files,
                    chosen,
                    flags,
                    log,
                    breakable),
                EmbeddedBalsa::new);
      } catch (RuntimeException | Error e) {
        files.delete();
        throw e;
      }
      try {
        if (home.isPresent()) {
          balsa.plan.run("check", () -> DirectoryCheck.beforeStart(home.get(), balsa.members));
        }
        balsa.plan.startAll(balsa.members);
      } catch (RuntimeException | Error e) {
        balsa.close();
        throw e;
      }
      return balsa;
    }
  }
}
