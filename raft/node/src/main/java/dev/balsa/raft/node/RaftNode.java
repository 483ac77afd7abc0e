package dev.balsa.raft.node;

import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RaftStatus;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * One member of a replicated {@link StateMachine}: runs a {@link RaftCore} with a {@link Wal} and a
 * {@link Transport}. Thread-safe; only {@link #close} blocks. Callbacks and futures complete on the
 * node's threads, which they must not block.
 *
 * <p><b>Experimental:</b> this API may change in any release.
 *
 * @param <R> the result of a command
 * @param <V> an immutable view of the state, for reads
 */
public final class RaftNode<R, V> implements AutoCloseable {

  private final NodeThreads.Wakers wakers =
      new NodeThreads.Wakers(new Waker(), new Waker(), new Waker());
  private final Runnable wakeNode = wakers.node()::wake;
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  /** Set before anything can learn that the node has failed; null until then. */
  private final AtomicReference<Throwable> firstCause = new AtomicReference<>();

  private final AtomicBoolean closed = new AtomicBoolean();
  private final NodeContext<R, V> context;
  private final PendingRequests<R> pending;
  private final RequestIds requestIds;
  private final WalAgent wal;
  private final ApplyAgent<R, V> apply;
  private final Inbound inbound;

  /** Null until the node starts. */
  private volatile NodeThreads agents;

  /** Null until the agents run. */
  private volatile AgentHandle threads;

  private volatile NodeListener listener = new NodeListener() {};
  private volatile boolean stopped;

  private RaftNode(
      NodeSettings settings,
      NodeEnvironment environment,
      StateMachine<R, V> machine,
      Wal log,
      RestoredState restored) {
    long memberId = settings.raft().memberId();
    NodeInbox<V> inbox = new NodeInbox<>(settings.maxPendingRequests(), wakeNode);
    pending =
        new PendingRequests<>(
            settings.maxPendingRequests(),
            settings.maxPendingBytes(),
            () -> listener.onProposalFailed());
    requestIds = new RequestIds(memberId, environment.random("request-ids").nextLong());
    RaftCore core = new RaftCore(settings.raft(), environment.random("election"), restored);
    var status = new AtomicReference<>(NodeStatus.UNKNOWN);
    context =
        new NodeContext<>(
            settings,
            environment,
            core,
            machine,
            inbox,
            pending,
            status,
            new AtomicLong(),
            () -> firstCause.get() != null,
            this::fail);
    wal = new WalAgent(log, environment, wakeNode, this::fail);
    apply = new ApplyAgent<>(context, restored, wakers.apply());
    inbound = new Inbound(memberId, inbox, wakers.node());
  }

  /** Starts to describe a node. */
  public static <R, V> Builder<R, V> builder(RaftConfig raft, StateMachine<R, V> machine) {
    return new Builder<>(raft, machine);
  }

  /** Starts the node; the caller closes the transport after the node. */
  public void start(Transport transport) {
    start(transport, new NodeListener() {}, core -> new MessageGuard() {});
  }

  /**
   * Starts the node with a listener and a guard.
   *
   * @param guard creates the guard, which may read the core while it is called
   */
  public synchronized void start(
      Transport transport, NodeListener listener, Function<RaftCore, MessageGuard> guard) {
    if (threads != null || closed.get()) {
      throw new IllegalStateException("a node can be started only once");
    }
    this.listener = listener;
    NodeEnvironment environment = context.environment();
    inbound.started(
        new SnapshotProvider(
            this, new SnapshotMaker(context.machine(), listener), environment, transport));
    wal.surviveIf(listener::survivesLogFailure);
    NodePorts ports = new NodePorts(transport, guard.apply(context.core()), listener);
    NodeAgent<V> node = new NodeAgent<>(context, new LogWriter(wal, wakers.wal()), apply, ports);
    agents = new NodeThreads(environment, transport, node, wal, apply, wakers);
    threads = agents.start();
  }

  /** Where the transport delivers what arrives for this member. */
  public Inbound inbound() {
    return inbound;
  }

  /**
   * Replicates a command in the format of {@link SimpleCodec}. Any member may be asked; the command
   * is applied at most once.
   *
   * @return the result, or a {@link RequestFailedException}
   */
  public CompletableFuture<R> propose(byte[] command) {
    return submit(SimpleCodec.encode(nextRequestId(), command));
  }

  /** Replicates a membership change; otherwise as {@link #propose(byte[])}. */
  public CompletableFuture<R> changeMembers(ConfChangeType type, long memberId) {
    return submit(SimpleCodec.encode(nextRequestId(), type, memberId));
  }

  private CompletableFuture<R> submit(Proposal proposal) {
    if (!(context.settings().codec() instanceof SimpleCodec)) {
      throw new IllegalStateException("this node has a codec of its own: pass a Proposal");
    }
    CompletableFuture<R> future = new CompletableFuture<>();
    propose(
        proposal,
        new ProposalCallback<>() {
          @Override
          public void done(R result) {
            future.complete(result);
          }

          @Override
          public void onFailure(Failure reason) {
            future.completeExceptionally(exceptionFor(reason));
          }
        });
    return future;
  }

  /** Replicates an entry in the format of the node's {@link EntryCodec}. */
  public void propose(Proposal proposal, ProposalCallback<R> callback) {
    long deadline = context.environment().nanoTime() + context.settings().requestTimeoutNanos();
    long id = proposal.requestId();
    if (!pending.register(id, callback, deadline, proposal.data().length)) {
      callback.onFailure(Failure.OVERLOADED);
    } else if (!context.inbox().offer(proposal)) {
      pending.fail(id, Failure.OVERLOADED);
    } else if (stopped) {
      pending.fail(id, Failure.STOPPED);
    } else if (status().readsAlone()) {
      wakeNode.run(); // without peers, there are no messages to share
    } else {
      callback.wake(wakeNode);
    }
  }

  /** A new ID for a {@link Proposal}, unique in the cluster. */
  public long nextRequestId() {
    return requestIds.next();
  }

  /**
   * Reads linearizably, on any member.
   *
   * @return a view with everything that was acknowledged before the call, or a {@link
   *     RequestFailedException}
   */
  public CompletableFuture<V> read() {
    CompletableFuture<V> future = new CompletableFuture<>();
    read(
        ReadCallback.of(
            future::complete, reason -> future.completeExceptionally(exceptionFor(reason))));
    return future;
  }

  private RequestFailedException exceptionFor(Failure reason) {
    return new RequestFailedException(reason, reason == Failure.STOPPED ? firstCause.get() : null);
  }

  /** As {@link #read()}, with a callback. */
  public void read(ReadCallback<V> callback) {
    if (stopped) {
      callback.onFailure(Failure.STOPPED);
    } else if (status().readsAlone()) {
      callback.ready(context.machine().view()); // it has every acknowledged write
    } else if (!context.inbox().offer(callback)) {
      callback.onFailure(Failure.OVERLOADED);
    }
  }

  /**
   * Transfers leadership.
   *
   * @param target a voter; 0 for the most up-to-date one
   * @param whenDone gets null as soon as another member leads, or if there is no other candidate
   */
  public void transferLeadership(long target, Consumer<Failure> whenDone) {
    transfer(new NodeInbox.Event.TransferRequest(target, false, false, whenDone));
  }

  /**
   * As {@link #transferLeadership}, but gives up as soon as the connection to the successor is
   * lost. When a whole cluster stops, the leader would otherwise wait for an election timeout.
   */
  public void transferLeadershipToStop(long target, Consumer<Failure> whenDone) {
    transfer(new NodeInbox.Event.TransferRequest(target, false, true, whenDone));
  }

  /**
   * Makes a voter the leader, whichever member leads now.
   *
   * @param whenDone gets null as soon as that voter leads
   */
  public void requestLeader(long voter, Consumer<Failure> whenDone) {
    transfer(new NodeInbox.Event.TransferRequest(voter, true, false, whenDone));
  }

  private void transfer(NodeInbox.Event.TransferRequest request) {
    if (stopped) {
      request.whenDone().accept(Failure.STOPPED);
    } else {
      context.inbox().post(request);
    }
  }

  /**
   * Runs a task on the apply thread, between batches, or when the node closes.
   *
   * @param task gets the time
   * @return false if too many tasks wait already; this one was not taken
   */
  public boolean tryExecute(LongConsumer task) {
    return apply.tryPost(task);
  }

  /**
   * As {@link #tryExecute}, for tasks that must not be refused; the caller has to limit their
   * number.
   */
  public void execute(LongConsumer task) {
    apply.post(task);
  }

  /** The state of consensus as of its last turn. */
  public NodeStatus status() {
    return context.status().get();
  }

  /**
   * Passes on Raft's detailed status as soon as it meets a condition, and after half the request
   * timeout in any case. Both functions run on the thread that runs consensus.
   */
  public void awaitRaftStatus(Predicate<RaftStatus> condition, Consumer<RaftStatus> next) {
    context.inbox().post(new NodeInbox.Event.StatusRequest(condition, next));
  }

  /** The highest index whose effects are visible. */
  public long appliedIndex() {
    return apply.appliedIndex();
  }

  /** The number of proposals that wait for their result. */
  public int pendingRequests() {
    return pending.size();
  }

  /** The size of the log entries in memory; at most one tick old. */
  public long logBytes() {
    return context.logBytes().get();
  }

  /** Bytes written to the log since the start. */
  public long walBytesWritten() {
    return wal.writtenBytes();
  }

  /** How long this member has waited for its log. */
  public LogWrites logWrites() {
    return wal.writes();
  }

  /** Whether the node has failed or is closed, and refuses requests. */
  public boolean isStopped() {
    return stopped;
  }

  /**
   * Completes with the cause if the node fails, for example with its disk. It must be closed then.
   */
  public CompletableFuture<Throwable> failure() {
    return failure;
  }

  /**
   * Refuses all pending and further requests, and completes {@link #failure}. The node takes no
   * more part in consensus, so the others treat it as crashed.
   */
  public void fail(Throwable cause) {
    boolean isFirst = firstCause.compareAndSet(null, cause);
    stopped = true;
    failure.complete(firstCause.get());
    wakeNode.run();
    pending.failAll(Failure.STOPPED);
    if (isFirst) {
      listener.onFailure(cause);
    }
  }

  /** Stops the threads and closes the log; pending requests fail with {@link Failure#STOPPED}. */
  @Override
  public void close() {
    // Created first, so that a close that runs out of memory here can be repeated.
    Runnable[] steps = {
      CloseSteps.ifStarted(threads, AgentHandle::close),
      CloseSteps.ifStarted(agents, NodeThreads::finishClose),
      context.inbox()::closeReads,
      wal::closeLog,
      context.environment() instanceof DefaultEnvironment own ? own::close : () -> {},
      () -> pending.failAll(Failure.STOPPED)
    };
    if (closed.compareAndSet(false, true)) {
      stopped = true;
      CloseSteps.runAll(steps);
    }
  }

  /** The settings of a node. Every one has a default. */
  public static final class Builder<R, V> {

    private final RaftConfig raft;
    private final StateMachine<R, V> machine;
    private NodeEnvironment environment;
    private EntryCodec codec = new SimpleCodec();
    private long tickNanos = Duration.ofMillis(100).toNanos();
    private long requestTimeoutNanos = Duration.ofSeconds(7).toNanos();
    private long checkpointEntries = 10_000;
    private long catchUpEntries = 5_000;
    private int maxPendingRequests = 16_384;
    private long maxPendingBytes = 256L << 20;
    private LogMemory logMemory = LogMemory.DEFAULT;
    private boolean shortFirstElection = true;

    private Builder(RaftConfig raft, StateMachine<R, V> machine) {
      this.raft = raft;
      this.machine = machine;
    }

    /** The length of the ticks in which {@link RaftConfig} counts; 100 ms by default. */
    public Builder<R, V> tick(Duration length) {
      tickNanos = positive("tick", length);
      return this;
    }

    /** The time after which a request fails; 7 s by default. */
    public Builder<R, V> requestTimeout(Duration timeout) {
      requestTimeoutNanos = positive("request timeout", timeout);
      return this;
    }

    private static long positive(String name, Duration value) {
      if (value.isNegative() || value.isZero()) {
        throw new IllegalArgumentException("the " + name + " must be positive, but is " + value);
      }
      return value.toNanos();
    }

    /**
     * How much of the log is kept.
     *
     * @param everyEntries entries between two checkpoints; 10,000 by default
     * @param keptEntries entries before a checkpoint that stay in memory for members that lag;
     *     5,000 by default
     */
    public Builder<R, V> checkpoints(long everyEntries, long keptEntries) {
      checkpointEntries = everyEntries;
      catchUpEntries = keptEntries;
      return this;
    }

    /** The heap for log entries; {@link LogMemory#DEFAULT} by default. */
    public Builder<R, V> logMemory(LogMemory sizes) {
      logMemory = sizes;
      return this;
    }

    /** The most proposals that may wait for their result; 16,384 and 256 MiB by default. */
    public Builder<R, V> maxPending(int requests, long bytes) {
      maxPendingRequests = requests;
      maxPendingBytes = bytes;
      return this;
    }

    /**
     * Whether a member that has just started and reaches a majority campaigns early, as by default.
     */
    public Builder<R, V> shortFirstElection(boolean on) {
      shortFirstElection = on;
      return this;
    }

    /** The format of entries; {@link SimpleCodec} by default. */
    public Builder<R, V> codec(EntryCodec entryCodec) {
      codec = entryCodec;
      return this;
    }

    /** The source of time, randomness and threads; the machine's by default. */
    public Builder<R, V> environment(NodeEnvironment source) {
      environment = source;
      return this;
    }

    /**
     * Opens the log in a directory, or creates it, and returns a node that is not started yet.
     *
     * @param recover gets the index at which the log begins, loads the state machine's oldest saved
     *     state that has reached it, and returns its position. At the first start, that is {@code
     *     RestoredState.firstStart(members).snapshot()} for the founding members, and {@link
     *     SnapshotMetadata#EMPTY} for one that joins
     * @throws IOException if the log is damaged, or does not belong to this member and its state
     */
    public RaftNode<R, V> open(Disk disk, Path directory, LongFunction<SnapshotMetadata> recover)
        throws IOException {
      NodeRecovery opened = NodeRecovery.open(disk, directory, raft.memberId(), recover);
      return build(opened.wal(), opened.restored());
    }

    /**
     * Returns a node that is not started yet, for a caller that does the recovery itself.
     *
     * @param wal closed with the node
     * @param restored the contents of the log, and the position of the state machine
     */
    public RaftNode<R, V> build(Wal wal, RestoredState restored) {
      NodeSettings settings =
          new NodeSettings(
              raft,
              codec,
              tickNanos,
              requestTimeoutNanos,
              checkpointEntries,
              catchUpEntries,
              maxPendingRequests,
              maxPendingBytes,
              logMemory,
              shortFirstElection);
      return new RaftNode<>(
          settings,
          environment != null ? environment : new DefaultEnvironment(),
          machine,
          wal,
          restored);
    }
  }
}
