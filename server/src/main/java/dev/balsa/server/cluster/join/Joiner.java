package dev.balsa.server.cluster.join;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.client.tls.SecretTrust;
import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.server.cluster.join.JoinProto.Envelope;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Request;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.cluster.join.JoinSecret.Proof;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.wal.Wal;
import java.io.IOException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Finds a member's cluster and identity, and stays in touch with the join list while the member
 * runs. Thread-safe; no method blocks, except that {@link #start} reads one file.
 *
 * <p>The caller starts the member with the {@link #outcome} and passes it to {@link #attach}. A
 * member that ends with a {@link MemberRemovedException} is closed and started again.
 */
public final class Joiner implements AutoCloseable {

  private static final Log LOG = Log.of(Joiner.class);

  private static final long WAITING_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final long RUNNING_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A wait is logged once it has lasted this long, and as often if its reason changes. */
  private static final long LOG_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long LOG_REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int MAX_QUEUED_REQUESTS = 1_024;
  private static final int MAX_REQUEST_BYTES = 1 << 20;

  private final CompletableFuture<Identity> outcome = new CompletableFuture<>();
  private final CompletableFuture<Void> mayServe = new CompletableFuture<>();
  private final Queue<JoinContext.Task> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queuedRequests = new AtomicInteger();
  private final Loop loop = new Loop();
  private final JoinContext context;
  private final JoinRules rules;
  private final CallTimeouts timeouts;
  private final long startNanos;
  private volatile AgentHandle handle;

  /** The member whose removal has yet to be noted, or null. Agent only. */
  private Member attached;

  private volatile boolean readyNoted;

  /** Null before the member is ready, and once the step has succeeded. */
  private volatile JoinContext.Task unfinishedRecovery;

  private volatile String waitingFor = "looking for the other members";

  private Joiner(
      JoinConfig config,
      Environment environment,
      JoinNetwork network,
      JoinFile file,
      JoinRules rules) {
    this.rules = rules;
    long process = environment.secrets("join-process").nextLong();
    this.context = new JoinContext(config, environment, network, file, process, loop);
    this.timeouts = new CallTimeouts(config);
    this.startNanos = context.now();
  }

  /** Starts to look for the cluster. A member with a log usually gets its outcome at once. */
  public static Joiner start(
      JoinConfig config,
      Environment environment,
      JoinNetwork network,
      Backups backups,
      JoinRules rules)
      throws IOException {
    boolean hasLog = Wal.exists(environment.disk(), config.walDir());
    JoinFile file = JoinFile.open(environment.disk(), config.walDir(), hasLog);
    Joiner joiner = new Joiner(config, environment, network, file, rules);
    if (!hasLog) {
      ReturningPhase.disarmFlag(joiner.context);
    }
    Stored stored = file.content();
    Optional<Phase> returning = hasLog ? ReturningPhase.ifNeeded(joiner.context) : Optional.empty();
    if (returning.isPresent()) {
      joiner.loop.enter(returning.get());
    } else if (stored.getRemoved()) {
      joiner.loop.enter(new RemovedPhase(joiner.context));
    } else if (hasLog || stored.getDecided()) {
      joiner.loop.start(Identity.returning(stored, false), new StartingPhase(joiner.context));
    } else {
      joiner.loop.enter(new EmptyPhase(joiner.context, backups, rules));
    }
    joiner.handle = environment.start(joiner.loop);
    joiner.handle.wake();
    return joiner;
  }

  /**
   * Starts to wait until a member with damaged data may be rebuilt. Its outcome is always a
   * failure.
   */
  public static Joiner startDamaged(
      JoinConfig config, Environment environment, JoinNetwork network, DataDamagedException damage)
      throws IOException {
    JoinFile file = JoinFile.openDamaged(environment.disk(), config.walDir());
    Joiner joiner = new Joiner(config, environment, network, file, JoinRules.SAFE);
    joiner.loop.enter(new DamagedPhase(joiner.context, damage.getMessage()));
    joiner.handle = environment.start(joiner.loop);
    joiner.handle.wake();
    return joiner;
  }

  /**
   * Completes with the member's identity. Fails with a {@link RestartRequiredException}, with a
   * {@link MemberRemovedException} if an operator has removed the member, or with another {@link
   * IOException} if the cluster refuses it or the disk fails.
   */
  public CompletableFuture<Identity> outcome() {
    return outcome;
  }

  /** Completes when the attached member is ready, and no twin keeps it from serving clients. */
  public CompletableFuture<Void> mayServe() {
    return mayServe;
  }

  /** Why there is no outcome yet, for the operator; empty once there is one. */
  public String waitingFor() {
    return outcome.isDone() ? "" : waitingFor;
  }

  /** Whether calls of other members must prove the join secret. */
  public boolean requiresProof() {
    return context.file().content().getRequiresProof();
  }

  /** Whether connections between members must have the TLS of the join secret. */
  public boolean requiresTls() {
    JoinConfig config = context.config();
    return requiresProof() && config.secret().isSet() && !config.insecure();
  }

  /** Takes over the member that was started with the outcome. */
  public void attach(Member member) {
    loop.post(() -> run(member));
    CompletableFuture<Void> unused = member.failure().thenRun(() -> loop.post(this::noteRemoval));
    unused = member.ready().thenRun(() -> noteReady(member));
  }

  /** Reads the revision at once, before clients raise it. */
  private void noteReady(Member member) {
    MemberApi api = member.api();
    long revision = api.reads().view().revision();
    boolean alone = api.cluster().members().size() == 1;
    RevisionRaise raise = member.lastRaise();
    long last = raise.equals(RevisionRaise.NONE) ? revision : raise.from();
    unfinishedRecovery = () -> ReturningPhase.finishRecovery(context, alone, last, revision);
    readyNoted = true;
    loop.post(this::finishRecovery);
  }

  /** Each tick calls this, too, because no member can join until the disk has taken the record. */
  private void finishRecovery() throws IOException {
    JoinContext.Task step = unfinishedRecovery;
    if (step != null) {
      step.run();
      unfinishedRecovery = null;
    }
  }

  /** A full heap can lose the notice that the member is ready. A second one changes nothing. */
  private void noteReadyIfMissed() {
    if (!readyNoted && attached != null && attached.ready().state() == Future.State.SUCCESS) {
      noteReady(attached);
    }
  }

  private void run(Member member) throws IOException {
    ClusterView cluster = member.api().cluster();
    attached = member;
    RunningPhase running = new RunningPhase(context, member, rules, mayServe);
    loop.enter(running);
    var unused = member.ready().thenRun(() -> loop.post(running::checkReady));
    Stored stored = context.file().content();
    boolean hasSecret = context.config().secret().isSet();
    context
        .file()
        .write(
            stored.toBuilder()
                .setClusterId(cluster.clusterId())
                .setMemberId(cluster.memberId())
                .clearUrls()
                .addAllUrls(context.config().peerUrls())
                .setRequiresProof(stored.getRequiresProof() && hasSecret));
  }

  private void noteRemoval() throws IOException {
    if (attached == null || !(attached.failure().getNow(null) instanceof MemberRemovedException)) {
      return;
    }
    ClusterView cluster = attached.api().cluster();
    attached = null;
    if (cluster.autopilot().wasRemovedAutomatically(cluster.memberId())) {
      RemovedPhase.orderRejoin(context);
    } else {
      markRemoved();
    }
  }

  /**
   * Notes that the member could not be started because its data say that it was removed.
   *
   * @return whether another start can find out if it may join again
   */
  public boolean removed() {
    if (context.file().content().getMemberId() == 0) {
      return false; // it has never run in a self-managing cluster
    }
    loop.post(this::markRemoved);
    return true;
  }

  private void markRemoved() throws IOException {
    context.file().write(context.file().content().toBuilder().setRemoved(true));
  }

  /**
   * Answers the call of another member.
   *
   * @param reply called once on any thread, unless this joiner is closed; with no bytes if the
   *     request is malformed or too many are waiting
   * @param refuse called instead, with the reason, if the caller must learn nothing
   */
  public void handle(byte[] bytes, Consumer<byte[]> reply, Consumer<String> refuse) {
    if (bytes.length > MAX_REQUEST_BYTES || queuedRequests.get() >= MAX_QUEUED_REQUESTS) {
      reply.accept(new byte[0]);
      return;
    }
    queuedRequests.incrementAndGet();
    loop.post(
        () -> {
          queuedRequests.decrementAndGet();
          answer(bytes, reply, refuse);
        });
  }

  private void answer(byte[] bytes, Consumer<byte[]> reply, Consumer<String> refuse) {
    Envelope envelope;
    Request request;
    try {
      envelope = Envelope.parseFrom(bytes);
      request = Request.parseFrom(envelope.getBody());
      Reports.validate(request.getFrom());
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      LOG.debug("malformed join request", "error", e.getMessage());
      reply.accept(new byte[0]);
      return;
    }
    Proof proof = context.check(JoinContext.REQUEST, envelope);
    if (proof != Proof.VALID && context.config().isClosed()) {
      refuse.accept(
          proof == Proof.WRONG
              ? SecretTrust.OTHER_SECRET
              : "it has a join secret; set --balsa-join-secret-file");
      return;
    }
    Consumer<Reply.Builder> send =
        verdict ->
            reply.accept(
                context.sealReply(
                    request.getNonce(), verdict.setFrom(loop.phase.report()).build()));
    if (request.getFrom().getClusterName().equals(context.config().clusterName())
        && request.getFrom().getProcess() != context.process()) {
      loop.phase.onRequest(request, proof, send);
    } else {
      send.accept(Reply.newBuilder());
    }
  }

  /** Stops the agent, after the work that is queued. */
  @Override
  public void close() {
    loop.closing = true;
    loop.post(this::noteRemoval); // the caller may have heard of the removal first
    handle.close();
  }

  /** Runs the current phase: its surveys one after another, its ticks, and the inbox. */
  private final class Loop implements Agent, JoinContext.Driver {

    private Phase phase;

    /** Null between surveys. */
    private Survey survey;

    /** Null until one has ended. */
    private Survey lastSurvey;

    private boolean surveyDue;
    private long surveyedNanos;
    private long nextTickNanos;
    private String logged = "";
    private long loggedNanos;
    private boolean warned;
    private volatile boolean closing;

    void enter(Phase next) {
      phase = next;
      survey = null;
      surveyDue = true;
      nextTickNanos = context.now();
      loggedNanos = context.now();
    }

    @Override
    public String name() {
      return "join";
    }

    @Override
    public int doWork(long nowNanos) {
      try {
        work(nowNanos);
      } catch (IOException e) {
        // Nothing was promised that is not on disk. A running member's log reports a broken disk.
        if (!outcome.completeExceptionally(e)) {
          LOG.error("cannot write beside the log", e);
        }
      }
      return inbox.isEmpty() ? 0 : 1;
    }

    private void work(long nowNanos) throws IOException {
      boolean ticks = nowNanos - nextTickNanos >= 0;
      if (ticks) {
        nextTickNanos = nowNanos + (outcome.isDone() ? RUNNING_TICK_NANOS : WAITING_TICK_NANOS);
      }
      for (int left = inbox.size(); left > 0; left--) {
        inbox.remove().run();
      }
      if (closing || outcome.isCompletedExceptionally()) {
        return;
      }
      noteReadyIfMissed();
      if (survey != null && survey.isOver()) {
        Survey.Result result = survey.end();
        lastSurvey = survey;
        survey = null;
        surveyedNanos = nowNanos;
        phase.onSurvey(result);
      }
      long pause = phase.pauseNanos();
      if (survey == null
          && pause != Long.MAX_VALUE
          && (surveyDue || nowNanos - surveyedNanos >= pause)) {
        surveyDue = false;
        survey = new Survey(context, phase, timeouts, lastSurvey);
      }
      if (ticks) { // last, because it fails on a full disk
        phase.tick();
        finishRecovery();
        logWait(nowNanos);
      }
    }

    private void logWait(long nowNanos) {
      boolean early = nowNanos - startNanos < Log.START_PATIENCE.toNanos();
      boolean repeats = waitingFor.equals(logged) && (early || warned);
      long delay = repeats ? LOG_REPEAT_NANOS : LOG_DELAY_NANOS;
      if (!outcome.isDone() && nowNanos - loggedNanos >= delay) {
        logged = waitingFor;
        loggedNanos = nowNanos;
        warned = !early;
        LOG.warnUnless(early, "clients are not served yet: " + logged);
      }
    }

    @Override
    public long deadlineNanos() {
      return nextTickNanos;
    }

    @Override
    public void onFailure(Throwable cause) {
      if (!outcome.completeExceptionally(cause)) {
        LOG.error("this member no longer admits others or follows their addresses", cause);
      }
    }

    @Override
    public void onClose() {
      inbox.clear();
    }

    @Override
    public void post(JoinContext.Task task) {
      inbox.add(task);
      AgentHandle running = handle;
      if (running != null) {
        running.wake();
      }
    }

    @Override
    public void surveySoon() {
      surveyDue = true;
    }

    @Override
    public void surveyAnew() {
      survey = null;
      surveyDue = true;
    }

    @Override
    public void waitFor(String reason) {
      waitingFor = reason;
    }

    @Override
    public void start(Identity identity, Phase next) {
      enter(next);
      outcome.complete(identity);
    }

    @Override
    public void fail(IOException cause) {
      outcome.completeExceptionally(cause);
    }
  }
}
