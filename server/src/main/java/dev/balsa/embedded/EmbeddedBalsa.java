package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.logging.LogText;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Balsa inside this JVM. With {@link Builder#join}, each instance of an application has one member,
 * and together they form a cluster that manages its own membership:
 *
 * <pre>{@code
 * try (EmbeddedBalsa balsa =
 *     EmbeddedBalsa.builder()
 *         .directory(Path.of("data"))
 *         .join("app-0,app-1,app-2")
 *         .joinSecret(Path.of("secret"))
 *         .start()) {
 *   balsa.client().kv().put("greeting", "hello").await();
 * }
 * }</pre>
 *
 * <p>Without it, the whole cluster is in this JVM: one or more members, on the heap or in a
 * directory, with or without ports.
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
 *         .log(System.getLogger("balsa"))               // default: warnings and errors
 *         .start()) {
 *   connect(balsa.endpoints());                        // any etcd client
 * }
 * }</pre>
 *
 * <p>With {@link Builder#observerOf(String...)} the single member is a read replica of a cluster
 * that runs elsewhere.
 *
 * <p>Clients in this JVM need no port: {@link #client()} uses gRPC's in-process transport. The
 * members also communicate within the JVM. Without {@code join} or {@code observerOf}, their
 * heartbeat interval (50 ms) and election timeout (500 ms) are shorter than etcd's; flags change
 * that.
 *
 * <p>Thread-safe. Any number of instances may run in one JVM. All threads are daemons; after {@link
 * #close()} none of the instance's threads, ports, file handles or native memory is left, and no
 * static field refers to it.
 *
 * <p>Members that have a directory, join or observe load RocksDB. Its native library and its few
 * background threads stay until the JVM ends, once for each class loader that loads it. If you
 * redeploy an application in a running JVM, put {@code rocksdbjni} on the container's shared class
 * path. If the JVM's own class path has {@code grpc-netty-shaded}, do not give applications a
 * second copy: unloading it breaks the native methods of the first.
 */
public final class EmbeddedBalsa implements AutoCloseable {

  private final MemberGroup group;
  private final CompletableFuture<EmbeddedBalsa> ready = new CompletableFuture<>();
  private BalsaClient client;
  private boolean closed;

  private EmbeddedBalsa(MemberGroup group) {
    this.group = group;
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
   * the caller has closed it; it is closed together with the servers. While a member that joins or
   * observes is down, the client uses the client ports of the other members. If there are none and
   * the member has failed, requests and watches fail at once with the cause.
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
    BalsaClient.Builder builder = group.clientBuilder();
    group.faults().ifPresent(faults -> faults.shareClockWith(builder));
    return builder;
  }

  /**
   * Returns the state of the member. With several members in this JVM, it is {@code RUNNING} while
   * any of them runs.
   */
  public EmbeddedState state() {
    return group.states().overall().state();
  }

  /** Returns the cause if the state is {@code FAILED} or {@code REMOVED}. */
  public Optional<Throwable> failure() {
    return group.states().overall().cause();
  }

  /**
   * Calls the listener with the current state of each member, and then with each change. The calls
   * come in order on a thread of their own, so the listener may close this or start the member
   * again.
   */
  public void onStateChange(Consumer<StateChange> listener) {
    group.states().listen(listener);
  }

  /**
   * Completes when the first start has succeeded, or fails with what {@link Builder#start} would
   * have thrown.
   */
  public CompletableFuture<EmbeddedBalsa> ready() {
    return ready.copy();
  }

  /**
   * Returns the client URLs of the members for clients in other processes, such as {@code
   * http://127.0.0.1:32769}.
   *
   * @throws IllegalStateException if no port was requested
   */
  public List<String> endpoints() {
    return members().stream().map(EmbeddedMember::endpoint).toList();
  }

  /** Returns all members, including stopped ones. */
  public List<EmbeddedMember> members() {
    return group.members();
  }

  /**
   * Returns one member.
   *
   * @param index from 0
   */
  public EmbeddedMember member(int index) {
    return members().get(index);
  }

  /** Returns the member that considers itself leader; empty while there is none. */
  public Optional<EmbeddedMember> leader() {
    return members().stream().filter(EmbeddedMember::isLeader).findFirst();
  }

  /**
   * Returns the faults that can be injected into this cluster.
   *
   * @throws IllegalStateException unless {@link Builder#breakable()} was called
   */
  public Faults faults() {
    return group
        .faults()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "fault injection requires EmbeddedBalsa.builder().breakable()"));
  }

  /** Whether faults can be injected with {@link #faults()}. */
  public boolean isBreakable() {
    return group.faults().isPresent();
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("closed");
    }
  }

  /**
   * Stops all members and discards the data on the heap. A member of a cluster with other processes
   * first hands over leadership and, if it has joined, its vote; unless it has a lasting
   * {@linkplain Builder#directory directory}, it also leaves the cluster. Idempotent.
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
    try {
      stopAll(last);
    } catch (OutOfMemoryError full) { // or the members would keep their ports and locks
      HeapProbe.awaitRoom();
      stopAll(last);
      throw full;
    }
  }

  private void stopAll(BalsaClient last) {
    CloseSteps.runAll(
        CloseSteps.ifStarted(last, BalsaClient::close),
        () -> BackgroundStep.despiteEarlierInterrupt(group::close));
  }

  /**
   * Configures an {@link EmbeddedBalsa}; every method returns the builder itself. Not thread-safe.
   */
  public static final class Builder {

    /** How often to try other free ports when another process took a chosen one first. */
    private static final int PORT_ATTEMPTS = 5;

    private final PlanDraft draft = new PlanDraft();

    private Builder() {}

    /**
     * Makes this a member of a cluster of application instances, which all start with the same
     * settings. They found the cluster when all addresses answer; later instances join it. The
     * member opens a {@linkplain #port peer port} and a {@linkplain #clientPort client port}. It
     * requires either a {@link #directory} or a {@link #temporaryDirectory}.
     *
     * @param addresses {@code host} or {@code host:port}, also separated by commas; a DNS name may
     *     stand for several instances
     */
    public Builder join(String... addresses) {
      String list = String.join(",", addresses);
      if (list.replace(',', ' ').isBlank()) {
        throw new IllegalArgumentException("join() needs addresses, such as app-0,app-1,app-2");
      }
      return flag(JoinFlags.JOIN, list);
    }

    /**
     * Sets the port at which the other members reach this one. By default it is the first free one
     * that {@link #join} lists for this host, or 2380.
     */
    public Builder port(int port) {
      draft.port = checked("port", port, 1);
      return this;
    }

    /**
     * Sets the port for etcd clients, and for other instances whose member is down: 0 for a free
     * one, -1 for none. The default is 2379 if the peer port is 2380, and otherwise a free port.
     * With a join secret, clients need that secret, also on the loopback interface. With
     * certificates for members but not for clients, the default is none.
     */
    public Builder clientPort(int port) {
      draft.clientPort = checked("clientPort", port, -1);
      return this;
    }

    private static OptionalInt checked(String name, int port, int lowest) {
      if (port < lowest || port > 65_535) {
        throw new IllegalArgumentException(
            "%s must be from %d to 65535, not %d".formatted(name, lowest, port));
      }
      return OptionalInt.of(port);
    }

    /**
     * Sets the member's name, which no other running member may have. A member that joins is named
     * after its host and, unless that is 2380, its port.
     */
    public Builder name(String member) {
      return flag("name", member);
    }

    /** Sets the name of the cluster. Members with another cluster name are ignored. */
    public Builder clusterName(String cluster) {
      return flag("initial-cluster-token", cluster);
    }

    /**
     * Sets how many members vote; 3 by default. All others are observers. This can raise the number
     * that the cluster has stored, unless {@link ClusterAdmin#setVoters} has set it, but never
     * lowers it.
     */
    public Builder voters(int count) {
      return flag("balsa-voters", String.valueOf(count));
    }

    /**
     * Finishes an upgrade as soon as all members run this release, which enables what the previous
     * one cannot read. Afterwards you cannot roll back. A new cluster does not need this.
     */
    public Builder finishUpgrade(boolean finish) {
      return flag("balsa-finish-upgrade", String.valueOf(finish));
    }

    /** Sets the member's zone. The cluster spreads the votes over the zones. */
    public Builder zone(String label) {
      return flag("balsa-zone", label);
    }

    /**
     * Sets the member's priority, from 0 to 1000; 1 by default. The healthy voter with the highest
     * one leads, and one with 0 only if no other can.
     */
    public Builder leaderPriority(int priority) {
      return flag("balsa-leader-priority", String.valueOf(priority));
    }

    /**
     * Admits only members and clients that have the secret in this file, and encrypts their
     * traffic. Create it with {@code openssl rand -hex 32}. A changed file is read again.
     */
    public Builder joinSecret(Path file) {
      return flag("balsa-join-secret-file", file.toString());
    }

    /** Like {@link #joinSecret}, with the content of the file. */
    public Builder joinSecretValue(String secret) {
      return flag("balsa-join-secret", secret);
    }

    /**
     * Serves members and clients that have no join secret. Anyone who can reach one of the ports
     * can then read and change all data.
     */
    public Builder insecure() {
      return flag("balsa-insecure", "true");
    }

    /**
     * Uses mutual TLS on all ports: members and clients need a certificate from the same authority.
     * All files are PEM; the certificate must be valid for a server and for a client.
     *
     * <p>The member reads the files again when they change. They serve both ports, so when you
     * replace the authority, replace the clients' certificates, too.
     */
    public Builder tls(Path certificate, Path key, Path authority) {
      draft.tls = true;
      for (String prefix : List.of("", "peer-")) {
        flag(prefix + "cert-file", certificate.toString());
        flag(prefix + "key-file", key.toString());
        flag(prefix + "trusted-ca-file", authority.toString());
      }
      return this;
    }

    /** Encrypts the member's files with the key in this file, 32 bytes in base64. */
    public Builder encryptionKey(Path file) {
      return flag("balsa-encryption-key-file", file.toString());
    }

    /**
     * Founds the cluster from a backup if no member has data, and otherwise does nothing, so the
     * setting can stay. Revisions and fencing tokens continue above those of the lost cluster.
     *
     * <p>With {@link #join}, one instance restores and the others join it. It is enough that one of
     * them has this setting and the backup. They never start empty instead: if the backup is
     * missing or unreadable, or if they have different ones, they wait and log why. Without {@code
     * join}, the start fails with that reason.
     *
     * <p>If a cluster has had a backup directory since this restore, and later loses all its data,
     * the members do not go back to this backup: they wait, or with the flag {@code
     * balsa-backup-restore} restore the newest one. Otherwise they restore this backup again,
     * however old it is; but if that flag asks for other backups, they wait until you choose.
     *
     * @param backup a snapshot of Balsa or etcd, as from {@link ClusterAdmin#saveSnapshot}; or a
     *     directory of scheduled backups, whose newest state is restored with the archived log
     */
    public Builder restoreFrom(Path backup) {
      // An empty path is the working directory, and must not turn the restore off.
      return flag("balsa-restore-from", backup.toAbsolutePath().toString());
    }

    /**
     * Sets the file with the age private key that opens encrypted backups for a restore. Also set
     * {@link #encryptionKey}, or allow plain data with the flag {@code balsa-restore-unencrypted}.
     */
    public Builder backupIdentity(Path file) {
      return flag("balsa-backup-identity", file.toString());
    }

    /** Sets the user as whom clients log in once authentication is enabled in the cluster. */
    public Builder user(String name, String password) {
      draft.login = client -> client.user(name, password);
      return this;
    }

    /**
     * Limits how long a start waits for other members; the exception then says for what. By default
     * there is no limit, and the reason is logged every few seconds.
     */
    public Builder startTimeout(Duration limit) {
      if (limit.isNegative() || limit.isZero()) {
        throw new IllegalArgumentException(
            "startTimeout must be positive, not " + LogText.of(limit));
      }
      draft.startTimeout = Optional.of(limit);
      return this;
    }

    /** Sets the number of members in this JVM; 1 by default. */
    public Builder members(int count) {
      if (count < 1) {
        throw new IllegalArgumentException("members: " + count);
      }
      draft.size = count;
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
      BalsaClient.Builder cluster = BalsaClient.builder().endpoints(endpoints);
      draft.observed = Optional.of(flags -> EmbeddedTls.withSecretOf(flags, cluster));
      return this;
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
      BalsaClient.Builder copy = cluster.copy();
      draft.observed = Optional.of(flags -> copy);
      return this;
    }

    /**
     * Keeps all data in this directory, so that the next start finds it again. Without a directory,
     * a member that does not {@link #join} keeps its data on the heap. With several members, each
     * has its own subdirectory. With {@link #join}, the directory must outlast the instance: the
     * cluster waits for a stopped voter to return with it.
     */
    public Builder directory(Path where) {
      draft.directory = Optional.of(where);
      return this;
    }

    /**
     * Keeps all data in a directory that ends with the instance, such as an {@code emptyDir}
     * volume. A member that joins then leaves its cluster when it is closed, so that the remaining
     * ones keep a majority. After a crash it continues with the data that it finds there. Once all
     * instances have stopped, the data are lost, and counters start from the beginning. Fencing
     * tokens keep growing, because the next cluster takes its first revision from the clock.
     */
    public Builder temporaryDirectory(Path where) {
      draft.temporaryDirectory = Optional.of(where);
      return this;
    }

    /** Opens a free client port for each member, on the loopback interface. */
    public Builder listen() {
      draft.anyLoopbackPorts = true;
      return this;
    }

    /** Opens these client ports, one for each member, on the loopback interface. */
    public Builder listen(int... chosen) {
      draft.anyLoopbackPorts = false;
      draft.loopbackPorts = java.util.Arrays.stream(chosen).boxed().toList();
      return this;
    }

    /**
     * Sets any etcd flag for all members. With {@code cert-file} or {@code auto-tls} the ports that
     * {@link #listen()} opens use TLS; the in-process transport needs none.
     *
     * @param name such as {@code quota-backend-bytes}, or {@code QUOTA_BACKEND_BYTES}
     */
    public Builder flag(String name, String value) {
      draft.flags.put(FlagNames.canonical(name), value);
      return this;
    }

    /**
     * Sets the logger for the members' log. By default, warnings and errors go to the JVM's logger
     * {@code dev.balsa.embedded}, and so do all messages of a member that joins.
     */
    public Builder log(System.Logger logger) {
      draft.log = Optional.of(logger);
      return this;
    }

    /**
     * Makes messages name the properties of Balsa's Spring Boot starter instead of this builder's
     * methods. The starter calls this.
     */
    public Builder namesSpringProperties() {
      draft.names = SettingNames.SPRING;
      return this;
    }

    /** Enables {@link EmbeddedBalsa#faults()}; only for members on the heap. */
    public Builder breakable() {
      draft.breakable = true;
      return this;
    }

    /**
     * Starts the cluster and returns when all members serve clients.
     *
     * @throws dev.balsa.server.config.ConfigException if the flags are invalid or contradict each
     *     other
     * @throws IllegalArgumentException if a flag would have no effect, or contradicts another
     *     setting, or if a member that joins has no directory
     * @throws IllegalStateException if the application's versions of gRPC or RocksDB do not fit
     * @throws java.io.UncheckedIOException if a member cannot start because a port or directory is
     *     in use, files are damaged, the directory holds a cluster of other members, or the start
     *     timeout has passed; the message is one readable line
     */
    public EmbeddedBalsa start() {
      for (int attempt = 1; ; attempt++) {
        EmbeddedBalsa balsa = new EmbeddedBalsa(draft.assemble());
        try {
          balsa.group.start(false);
          balsa.ready.complete(balsa);
          return balsa;
        } catch (RuntimeException | Error e) {
          balsa.close();
          boolean portTaken = e.getCause() instanceof BindException;
          if (!portTaken || !draft.choosesPorts() || attempt == PORT_ATTEMPTS) {
            throw e;
          }
        }
      }
    }

    /**
     * Starts in the background, so that the application can open its own ports while the member
     * waits for others. Requests wait for the member until their timeout. Invalid settings are
     * thrown as by {@link #start}; for all other outcomes, see {@link EmbeddedBalsa#ready}. The
     * caller closes the result in any case. Instances that start together on one host each need a
     * {@link #port} and a {@link #clientPort}: only {@link #start} tries other ports if one that it
     * chose has been taken.
     */
    public EmbeddedBalsa startAsync() {
      EmbeddedBalsa balsa = new EmbeddedBalsa(draft.assemble());
      balsa.group.startInBackground(
          () -> balsa.ready.complete(balsa), balsa.ready::completeExceptionally);
      return balsa;
    }
  }
}
