package dev.balsa.embedded;

import dev.balsa.embedded.EmbeddedPhase.Event;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Starts, restarts and stops the server of one {@link EmbeddedMember}. Its state is an {@link
 * EmbeddedPhase}, which rejects impossible transitions. Thread-safe.
 *
 * <pre>
 *             startOnRequest                stop, kill
 *   STOPPED ------------------> STARTING ------------------> STOPPED
 *                                |  |  |  the start fails
 *                        READY   |  |  +-------------------> FAILED, REMOVED
 *                                v  v  READY_AGAIN
 *                          RUNNING  RESTARTED -------------> STOPPED
 *                                |  |       stop, kill
 *          +-----------+---------+--+--------+     the server ends by itself
 *          v           v         v           v
 *        FAILED     DAMAGED   REJOINING   REMOVED
 *          |           |         |                 the supervisor's restartAfterFailure
 *          | delay     | at once +-----> RESTARTED; REMOVED if it may not join again; or FAILED
 *          +-----------+---------------> STARTING
 * </pre>
 *
 * <p>A new member is {@code STARTING}. The application can also start a member that has ended by
 * itself. A stop leaves such a member {@code FAILED} or {@code REMOVED}, so that it keeps its
 * cause, unless a restart has already made it {@code STARTING}.
 *
 * <p>Starts, restarts and stops hold this object's monitor, and a start may wait for a majority for
 * ever. So {@link #stop} first cancels the supervisor and, through the {@link StartStopLock}, any
 * start; then it takes the monitor. A restart that it meets has either not begun, and does nothing,
 * or gives up without reporting a failure, or has just succeeded, and its server is closed.
 */
final class EmbeddedLifecycle {

  /** What the application and its listeners know the member by. */
  private final EmbeddedMember handle;

  private final EmbeddedSettings settings;
  private final EmbeddedThreads threads;
  private final MemberLauncher launcher;
  private final MemberStorage storage;
  private final MemberStates states;
  private final QuorumMonitor quorum;
  private final StartStopLock lifecycleLock = new StartStopLock();

  /** Changed under the monitor of {@link #states}, so that the two never disagree. */
  private volatile EmbeddedPhase phase = EmbeddedPhase.STARTING;

  /** Null while the member is stopped. */
  private volatile BalsaServer server;

  /**
   * Whether the application has begun to stop {@link #server}. Like {@link #recorded}, it describes
   * that server, which can outlast several phases if it fails to close.
   */
  private volatile boolean ending;

  /** Null unless the application wants the member to run, and it has run before. */
  private volatile MemberSupervisor supervisor;

  /** {@link #server} once its failure has been recorded. Ends with it, because it holds a store. */
  private volatile BalsaServer recorded;

  private volatile long id;
  private volatile List<Long> voters = List.of();
  private volatile List<String> fallback = List.of();

  EmbeddedLifecycle(
      EmbeddedMember handle,
      EmbeddedSettings settings,
      EmbeddedThreads threads,
      MemberLauncher launcher,
      MemberStates states) {
    this.handle = handle;
    this.settings = settings;
    this.threads = threads;
    this.launcher = launcher;
    this.states = states;
    storage = launcher.storage();
    quorum = new QuorumMonitor(settings, new MemberMonitor(this::serving));
  }

  String name() {
    return handle.name();
  }

  /** Returns 0 if the member has never run. */
  long id() {
    return id;
  }

  EmbeddedState state() {
    return states.of(handle).state();
  }

  Optional<Throwable> failure() {
    return states.of(handle).cause();
  }

  /** Returns the latest server, which may have failed; null while the member is stopped. */
  BalsaServer server() {
    return server;
  }

  boolean isRunning() {
    BalsaServer running = server;
    return running != null && !running.hasEnded();
  }

  /** Returns the server while it serves clients, and is not being stopped. */
  Optional<BalsaServer> serving() {
    return Optional.ofNullable(server).filter(any -> !ending && state() == EmbeddedState.RUNNING);
  }

  QuorumMonitor quorum() {
    return quorum;
  }

  /**
   * Starts the member because the application has asked for it, and returns when it serves clients.
   *
   * @param cancelled completes when this start is cancelled
   * @param expired completes when the start timeout has passed
   */
  void startOnRequest(CompletableFuture<Void> cancelled, CompletableFuture<Void> expired)
      throws IOException {
    cancelSupervisor(); // its restart may wait for a majority for ever
    synchronized (this) {
      try {
        startUnlessRunning(cancelled, expired);
      } finally {
        if (supervisor != null && supervisor.isCancelled()) {
          supervise();
        }
      }
    }
  }

  /** Launches a server unless one serves, and records the outcome. */
  private void startUnlessRunning(
      CompletableFuture<Void> cancelled, CompletableFuture<Void> expired) throws IOException {
    boolean overtaken = phase == EmbeddedPhase.RESTARTED;
    withdrawSupervisor();
    if (isRunning() && state() == EmbeddedState.RUNNING) {
      if (overtaken) {
        return;
      }
      throw new IllegalStateException(name() + " is already running");
    }
    if (states.isClosed()) {
      throw new StartException(MemberLauncher.CANCELLED);
    }
    endServer(BalsaServer::close); // a server that ended by itself
    move(Event.START, null);
    CompletableFuture<Void> stopped = lifecycleLock.startBegins();
    try {
      CompletableFuture<?> givenUp = CompletableFuture.anyOf(cancelled, stopped, expired);
      launch(currentConfig(givenUp), givenUp, Event.READY);
    } catch (IOException | RuntimeException | Error e) {
      if (stopped.isDone()) {
        move(Event.STOP, null);
      } else if (expired.isDone() && e instanceof StartException waiting) {
        StartException late = timedOut(waiting);
        failed(late);
        throw late;
      } else {
        failed(e);
      }
      throw e;
    }
  }

  private StartException timedOut(StartException waiting) {
    Throwable reason = waiting.getCause() instanceof StartException cause ? cause : waiting;
    return new StartException(
        "%s was not ready within the start timeout of %d ms: %s"
            .formatted(
                name(),
                settings.startTimeout().orElseThrow().toMillis(),
                reason.getMessage().replace(MemberLauncher.CANCELLED + ": ", "")),
        StartException.Kind.TIMED_OUT,
        waiting);
  }

  private BalsaConfig currentConfig(CompletableFuture<?> cancelled) throws IOException {
    if (settings.observed().isEmpty()) {
      return handle.config();
    }
    Map<String, String> membership =
        settings.observed().get().join(handle.config(), storage, cancelled);
    return settings.config(handle.addresses(), List.of(handle.addresses()), membership);
  }

  /** The step that both kinds of start share: it runs a new server, and watches it. */
  private void launch(BalsaConfig current, CompletableFuture<?> cancelled, Event ready)
      throws IOException {
    BalsaServer started = launcher.launch(current, cancelled);
    server = started;
    ending = false;
    id = started.memberApi().cluster().memberId();
    if (supervisor == null && !settings.breakable()) { // a test repairs what it has broken
      supervise();
    }
    move(ready, null);
    var unused = started.failure().thenAccept(cause -> endedByItself(started, cause));
  }

  private void supervise() {
    supervisor = new MemberSupervisor(this, settings.log());
    threads.spawn("supervisor-" + name(), supervisor);
  }

  private void cancelSupervisor() {
    MemberSupervisor current = supervisor;
    if (current != null) {
      current.cancel();
    }
  }

  /** Records a failure that the server could not report, for lack of a thread or of memory. */
  synchronized void checkServer() {
    Throwable cause = server == null || server == recorded ? null : server.checkThreads();
    if (cause != null) {
      endedByItself(server, cause);
    }
  }

  /** May run on a thread of the server, which the server waits for when it closes. */
  private void endedByItself(BalsaServer ended, Throwable cause) {
    synchronized (states) { // or a stop or start could come between the check and the transition
      if (ending || ended != server || ended == recorded) {
        return; // a member with temporary storage leaves its cluster when it stops
      }
      rememberOthers(ended);
      if (ended.startsOver()) {
        move(cause instanceof MemberRemovedException ? Event.EVICT : Event.DAMAGE, cause);
      } else {
        failed(cause);
      }
      recorded = ended;
    }
    MemberSupervisor current = supervisor;
    if (current != null) {
      current.wake();
    }
  }

  /**
   * Starts a member that has ended by itself. A removed member stays {@code REMOVED} while it finds
   * out whether it may join again: only an operator's removal is final.
   *
   * @param cancelled completes when the application starts or stops the member
   */
  synchronized void restartAfterFailure(CompletableFuture<Void> cancelled) {
    if (cancelled.isDone() || states.isClosed() || !phase.allows(Event.RESTART)) {
      return;
    }
    try {
      move(Event.RESTART, null);
      endServer(BalsaServer::close);
      CompletableFuture<?> givenUp =
          CompletableFuture.anyOf(cancelled, lifecycleLock.startBegins());
      launch(currentConfig(givenUp), givenUp, Event.READY_AGAIN);
    } catch (IOException | RuntimeException | Error e) {
      boolean staysOut = phase == EmbeddedPhase.REJOINING && e instanceof MemberRemovedException;
      withdrawSupervisor();
      if (cancelled.isDone() || staysOut) {
        states.updateClients();
      } else {
        failed(e);
        Log.writeError(settings.log(), name() + " cannot start again", e);
      }
    }
  }

  boolean restartsAtOnce() {
    return phase.restartsAtOnce();
  }

  /** Whether the member is started again without the application's help, if it is in this state. */
  boolean recoversFrom(EmbeddedState state) {
    return state == EmbeddedState.REMOVED ? phase.restartsAtOnce() : supervisor != null;
  }

  /** Shows the member as starting, although its start waits for that of another one. */
  void defer() {
    move(Event.START, null);
  }

  /** Records why the member is not running, unless a stop has overtaken its first start. */
  void failed(Throwable cause) {
    synchronized (states) {
      if (phase != EmbeddedPhase.STOPPED) {
        move(cause instanceof MemberRemovedException ? Event.REMOVE : Event.FAIL, cause);
      }
    }
  }

  /**
   * Takes a transition, and announces it to clients and listeners.
   *
   * @param cause null unless the event is a failure or a removal
   */
  private void move(Event event, Throwable cause) {
    synchronized (states) {
      EmbeddedPhase next = phase.after(event);
      Optional<Throwable> why =
          cause == null && next.hasCause() ? failure() : Optional.ofNullable(cause);
      StateChange change = new StateChange(handle, next.state, why); // the heap may be full
      phase = next;
      states.set(change);
    }
  }

  /** Takes the one transition that the application does not see. */
  private void withdrawSupervisor() {
    synchronized (states) {
      phase = phase.after(Event.WITHDRAW);
    }
  }

  private void rememberOthers(BalsaServer running) {
    if (settings.size() > 1) { // a single member may be stopping for lack of memory
      voters = votersIn(running.memberApi().cluster());
    }
    if (settings.hasRemoteMembers()) {
      fallback = FallbackUrls.of(running.memberApi().cluster());
    }
  }

  static List<Long> votersIn(ClusterView cluster) {
    return cluster.members().stream().filter(each -> !each.learner()).map(MemberInfo::id).toList();
  }

  /** Returns the voters that the member knew when it last ran. */
  List<Long> lastVoters() {
    return voters;
  }

  /** Returns the client URLs that the other members had when this one last stopped. */
  List<String> fallback() {
    return fallback;
  }

  /** Returns the client URLs that the other members have now. */
  List<String> otherMembers() {
    BalsaServer running = server;
    return running == null ? fallback : FallbackUrls.of(running.memberApi().cluster());
  }

  /** Cancels any start or restart, waits for its end, and then stops the server. */
  void stop(Ending how) {
    cancelSupervisor();
    lifecycleLock.stopBegins();
    try {
      stopWith(() -> endServer(how));
    } finally {
      lifecycleLock.stopEnds();
    }
  }

  /** A member that has ended by itself keeps its state, and so the cause. */
  private synchronized void stopWith(Runnable stop) {
    cancelSupervisor();
    supervisor = null;
    withdrawSupervisor();
    try {
      if (server != null) {
        ending = true;
        rememberOthers(server);
      }
      stop.run();
    } finally {
      move(Event.STOP, null);
      if (phase.hasCause()) { // clients wait for no restart any more
        states.updateClients();
      }
    }
  }

  private synchronized void endServer(Ending how) {
    if (server != null) {
      try {
        how.end(server);
      } finally {
        if (server.hasEnded()) { // otherwise the next stop or start closes it
          server = null;
          recorded = null;
          if (!states.isClosed()) { // for a next start, a store on the heap is copied
            storage.release();
          }
        }
      }
    }
  }

  /** Stops the member with all others of this JVM; it hands over only to members elsewhere. */
  void stopWithCluster() {
    stop(settings.usesPeerPorts() ? BalsaServer::close : BalsaServer::closeWithCluster);
  }

  /** Stops the member as a power failure would: data that were not synced are lost. */
  void kill() {
    lifecycleLock.stopBegins();
    try {
      stopWith(this::abort);
    } finally {
      lifecycleLock.stopEnds();
    }
  }

  private synchronized void abort() {
    if (server != null) {
      BalsaServer gone = server;
      server = null;
      recorded = null;
      gone.abort(storage::crash);
    }
  }

  /** A way to stop a server. */
  @FunctionalInterface
  interface Ending {
    void end(BalsaServer server);
  }
}
