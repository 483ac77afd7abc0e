package dev.balsa.server.bootstrap;

import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.server.cluster.join.Backups;
import dev.balsa.server.cluster.join.JoinConfig;
import dev.balsa.server.cluster.join.JoinNetwork;
import dev.balsa.server.cluster.join.JoinRules;
import dev.balsa.server.cluster.join.Joiner;
import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.member.OriginCheck;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DataMoves;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartFacts;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.server.storage.directory.StartPolicy.Action;
import dev.balsa.server.storage.directory.StartProblem;
import dev.balsa.server.storage.store.DamageMarker;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.DirectoryIdentity;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.wal.WalDamagedException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The life of a member from one start to the next, for a server, an embedded member and the
 * simulator alike. The driver takes these steps in order, and does the waiting between them:
 *
 * <pre>
 *   prepare        lets StartPolicy decide, and finishes the moves that the last life has ordered
 *   findIdentity   with --balsa-join: asks the others who this member is, or if it may be rebuilt
 *   checkOrigin    has the member's start end early if it finds an unused store that is in the way
 *   run            takes the member that the driver has started, or else startFailed the reason
 *   mayServe       completes when the member may get clients
 *   stop           hands over to the other members, unless the member has failed
 *   close          before the member is closed; recordFailure after it
 *   startsOver     whether a new life follows at once
 * </pre>
 */
public final class Lifecycle implements AutoCloseable {

  private static final Log LOG = Log.of(Lifecycle.class);

  /**
   * How long a stopping leader waits for another member to take over, or an election timeout if
   * that is longer. Raft gives up by itself after an election timeout.
   */
  private static final long LEADER_TRANSFER_MILLIS = 3_000;

  /** A little more than {@link Member#retire} takes at most, unless the member hangs. */
  private static final long RETIRE_MILLIS = 15_500;

  /** How often a stopping member extends the grace period of calls while writes are pending. */
  private static final int MAX_DRAIN_EXTENSIONS = 10;

  /** The waits of a stop. A server blocks and then continues; the simulator continues later. */
  public interface Driver {
    /** Accepts no new calls, and tells whether the others have ended within a grace period. */
    void drain(Consumer<Boolean> then);

    /** Continues when the step is done or the time is up. */
    void await(CompletableFuture<?> step, long millis, Runnable then);
  }

  /** One attempt to start a member. */
  @FunctionalInterface
  public interface Attempt<T> {
    T start() throws IOException;
  }

  /** A question that may take a look at the backups. */
  @FunctionalInterface
  public interface Condition {
    boolean holdsFor(OriginCheck.Origin origin) throws IOException;
  }

  private final MemberFiles files;
  private final StartPolicy.Flags flags;
  private final DamageMarker marker;

  /** What the start has found; null for a member without directories, which records nothing. */
  private StartFacts found;

  /** Null unless the member awaits a rebuild. */
  private DataDamagedException damage;

  // Null until their step.
  private Joiner joiner;
  private Member member;
  private StoreLocation store;

  /** Whether the member is handing over its part in a self-managing cluster, and may leave it. */
  private volatile boolean retiring;

  /**
   * @param files on a disk that does not encrypt
   */
  public Lifecycle(MemberFiles files, StartPolicy.Flags flags) {
    this.files = files;
    this.flags = flags;
    this.marker = new DamageMarker(files.disk(), files.memberDir());
  }

  /** Repeats a start until the member no longer has to start over. */
  public static <T> T start(Attempt<T> attempt, CompletableFuture<?> cancelled) throws IOException {
    while (true) {
      try {
        return attempt.start();
      } catch (RestartRequiredException e) {
        LOG.debug(e.getMessage());
        if (cancelled.isDone()) {
          throw new StartException("the start was cancelled: " + e.getMessage(), e);
        }
      }
    }
  }

  /**
   * Returns what the start goes on with, or throws its refusal. The directories are locked.
   *
   * @param cipher decrypts the store, if the keys have been read
   */
  public Action prepare(Optional<RecordCipher> cipher) throws IOException {
    LibraryCheck.requireReadable(files);
    found = DataDirectories.read(files, cipher);
    StartPolicy.Decision decision = StartPolicy.decide(found, flags);
    if (decision.action() == Action.FINISH_MOVE) {
      new DataMoves(files).finish(flags.ephemeral());
      return prepare(cipher);
    } else if (decision.problem().isPresent()) {
      StartException refusal = decision.problem().get().refusal(files, found);
      damage = DataDamagedException.in(refusal).orElse(null);
      marker.forgetOnce();
      if (decision.action() == Action.REFUSE) {
        throw refusal;
      } else if (found.damage().isEmpty()) {
        LOG.error("this member has found damage in its data", "error", refusal.getMessage());
      }
    }
    return decision.action();
  }

  /** Starts the joiner. That of a member that awaits a rebuild never finds an identity. */
  public Joiner findIdentity(
      JoinConfig config,
      Environment environment,
      JoinNetwork network,
      Backups backups,
      JoinRules rules)
      throws IOException {
    joiner =
        damage == null
            ? Joiner.start(config, environment, network, backups, rules)
            : Joiner.startDamaged(config, environment, network, damage);
    return joiner;
  }

  /**
   * Returns the check with which the member opens its data. An unused store counts as empty: where
   * an empty member would do anything but found a cluster of one, the store is set aside before the
   * member runs, and the next start is an empty member's.
   *
   * @param otherReason whether that is so without {@code --balsa-join}, too
   */
  public OriginCheck checkOrigin(OriginCheck next, Condition otherReason) {
    return origin -> {
      if (origin.unused() && found != null && (flags.join() || otherReason.holdsFor(origin))) {
        new DataMoves(files).orderSetAsideUnused();
        throw new RestartRequiredException("no client has written to this member's store");
      }
      next.check(origin);
    };
  }

  /** Takes the member that has been started. */
  public void run(Member started, StoreLocation location) {
    member = started;
    store = location;
    if (joiner != null) {
      joiner.attach(member);
    }
    var unused =
        member
            .api()
            .maintenance()
            .damage()
            .unwritable()
            .thenAccept(failed -> record(lossOfDirectory().orElse(failed)));
  }

  /** Completes when the member is ready, and with {@code --balsa-join} has looked for twins. */
  public CompletableFuture<Void> mayServe() {
    return joiner == null ? member.ready() : joiner.mayServe();
  }

  /**
   * Takes the exception that has ended a start, and returns if the start ends with it.
   *
   * @throws RestartRequiredException if the next start may find a way on
   * @throws IOException that names the remedy
   */
  public void startFailed(Throwable failure) throws IOException {
    if (failure instanceof MemberRemovedException
        && joiner != null
        && !joiner.outcome().isCompletedExceptionally()
        && (member != null || joiner.removed())) {
      throw new RestartRequiredException("this member was removed");
    }
    Optional<DataDamagedException> cause = DataDamagedException.in(failure);
    if (cause.isEmpty()
        || damage != null
        || found == null
        || StartPolicy.isVacant(found)
        || found.etcd() == StartFacts.Etcd.OWNS) {
      return;
    } else if (flags.join()) {
      LOG.error("this member has found damage in its data", "error", failure.getMessage());
      marker.putOnce(cause.get());
      throw new RestartRequiredException(cause.get().getMessage());
    } else if (failure instanceof WalDamagedException log) { // callers may catch this type
      throw new WalDamagedException(
          log.file(), log.offset(), log.reason() + "; " + StartProblem.REBUILD);
    } else if (!StartException.isIn(failure, StartException.Kind.NEEDS_REBUILD)) {
      throw new StartException(
          failure.getMessage() + "; " + StartProblem.REBUILD,
          StartException.Kind.NEEDS_REBUILD,
          failure);
    }
  }

  /**
   * Answers pending writes, and hands over the vote and the leadership, before the member closes.
   */
  public void stop(Driver driver, Runnable then) {
    if (member.api().cluster().autopilot().enabled()) {
      // Writes first, because a member that has left cannot answer any more.
      drain(driver, 0, () -> retire(driver, () -> transferLeadership(driver, then)));
    } else {
      transferLeadership(driver, () -> drain(driver, 0, then));
    }
  }

  /** Lets pending writes finish as long as a leader can commit them. */
  private void drain(Driver driver, int extensions, Runnable then) {
    driver.drain(
        drained -> {
          if (!drained
              && member.pendingRequests() > 0
              && member.api().cluster().status().hasLeader()
              && extensions < MAX_DRAIN_EXTENSIONS) {
            drain(driver, extensions + 1, then);
          } else {
            then.run();
          }
        });
  }

  private void retire(Driver driver, Runnable then) {
    retiring = !member.failure().isDone();
    handOver(
        driver,
        member::retire,
        RETIRE_MILLIS,
        "the handover of this member's vote did not end",
        then);
  }

  /** Without it, the cluster serves no writes until the election timeout has passed. */
  private void transferLeadership(Driver driver, Runnable then) {
    handOver(
        driver,
        member::transferLeadership,
        Math.max(LEADER_TRANSFER_MILLIS, member.api().cluster().electionMillis()),
        "leadership transfer failed",
        then);
  }

  private void handOver(
      Driver driver,
      Supplier<CompletableFuture<Void>> begin,
      long millis,
      String failure,
      Runnable then) {
    if (member.failure().isDone()) {
      then.run();
      return;
    }
    CompletableFuture<Void> step = begin.get();
    driver.await(
        step,
        millis,
        () -> {
          if (!step.isDone()) {
            LOG.warn(failure + "; stopping anyway");
          }
          then.run();
        });
  }

  /** Stops the joiner, after it has noted a removal. */
  @Override
  public void close() {
    if (joiner != null) {
      joiner.close();
    }
  }

  /** Records the damage with which the member has failed, before its directories are unlocked. */
  public void recordFailure() {
    Throwable failure = failure();
    Optional<DataDamagedException> cause =
        failure == null
            ? Optional.empty()
            : lossOfDirectory().or(() -> DataDamagedException.in(failure));
    cause.ifPresent(this::record);
    if (cause.isPresent() && found != null && !flags.join()) {
      LOG.error(
          "this member has stopped because "
              + cause.get().getMessage()
              + ": "
              + StartProblem.REBUILD);
    }
  }

  /** Any use of a deleted directory may be the first to fail. The next start must not be empty. */
  private Optional<DataDamagedException> lossOfDirectory() {
    try {
      store.requirePresent();
      return files.disk().exists(files.walDir())
          ? Optional.empty()
          : Optional.of(DirectoryIdentity.lossOf("the directory of its log", files.walDir()));
    } catch (IOException e) {
      return DataDamagedException.in(e);
    }
  }

  private void record(DataDamagedException cause) {
    try {
      if (found != null) {
        marker.put(cause);
      }
    } catch (IOException e) {
      LOG.error("cannot record the damage; the next start has to find it again", e);
    }
  }

  private Throwable failure() {
    return member == null ? null : member.failure().getNow(null);
  }

  /** Whether the member has stopped because of a removal that it has not asked for. */
  public boolean wasRemoved() {
    return !retiring && failure() instanceof MemberRemovedException;
  }

  /** Whether the member has stopped, and its next start finds out if it may join again. */
  public boolean startsOver() {
    return flags.join()
        && (wasRemoved()
            || failure() instanceof RestartRequiredException
            || DataDamagedException.in(failure()).isPresent());
  }
}
