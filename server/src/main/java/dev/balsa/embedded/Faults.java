package dev.balsa.embedded;

import com.google.protobuf.MessageLite;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.env.ScheduleOffset;
import dev.balsa.client.env.TestControl;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.LogText;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Injects faults into the members of an {@link EmbeddedBalsa}, so that tests can check how an
 * application behaves when members or the network fail.
 *
 * <pre>{@code
 * EmbeddedMember leader = balsa.leader().orElseThrow();
 * balsa.faults().pause(leader);         // or kill, isolate, cut, fillDisk, ...
 * // the others elect a new leader
 * balsa.faults().resume(leader);
 * }</pre>
 *
 * <p>Thread-safe. These methods do not wait until the cluster has reacted, except {@link
 * #expireLease} and {@link #compact}, which need a leader, and {@link #advanceClock}.
 */
public final class Faults {

  private static final long MAX_CATCH_UP_SECONDS = 30;
  private static final long MAX_SETTLE_SECONDS = 2;

  private final EmbeddedSettings settings;
  private final EmbeddedThreads threads;
  private final ParallelStart starter;
  private final List<EmbeddedMember> members;
  private final LocalNetwork network;
  private final ShiftedClock clock;
  private final ScheduleOffset jobTime = new ScheduleOffset();
  private final TestControl clients = new TestControl();

  Faults(
      EmbeddedSettings settings,
      EmbeddedThreads threads,
      ParallelStart starter,
      List<EmbeddedMember> members,
      LocalNetwork network,
      ShiftedClock clock) {
    this.settings = settings;
    this.threads = threads;
    this.starter = starter;
    this.members = members;
    this.network = network;
    this.clock = clock;
  }

  /**
   * Pauses a member like a suspended process: it answers no request and does not notice the pause.
   * Messages and calls wait until {@link #resume}.
   */
  public void pause(EmbeddedMember member) {
    breakable(member).pause();
  }

  /** Resumes a paused member. */
  public void resume(EmbeddedMember member) {
    breakable(member).resume();
  }

  /**
   * Stops a member as a power failure would: its connections break, and data that were not synced
   * are lost. {@link EmbeddedMember#start()} starts it again.
   */
  public void kill(EmbeddedMember member) {
    threads.run("kill " + member.name(), member.lifecycle()::kill);
  }

  /** Drops all messages from one member to another; the opposite direction stays open. */
  public void cut(EmbeddedMember from, EmbeddedMember to) {
    network.cut(from.id(), to.id());
  }

  /** Restores the connection from one member to another. */
  public void mend(EmbeddedMember from, EmbeddedMember to) {
    network.mend(from.id(), to.id());
  }

  /** Cuts a member off from all others; clients still reach it. */
  public void isolate(EmbeddedMember member) {
    partition(List.of(member));
  }

  /** Partitions the network: the given members on one side, all others on the other. */
  public void partition(Collection<EmbeddedMember> side) {
    for (EmbeddedMember one : side) {
      for (EmbeddedMember other : members) {
        if (!side.contains(other)) {
          cut(one, other);
          cut(other, one);
        }
      }
    }
  }

  /** Restores all connections. */
  public void heal() {
    network.healAll();
  }

  /**
   * Advances the clock of all members at once, so that leases expire and timeouts elapse. Time
   * never goes back.
   *
   * <p>When the method returns, the leases whose time is over have ended with their keys, and a
   * scheduled compaction is done, on every member that the leader reaches. That includes leases
   * that a client keeps alive, because it gets no chance to renew them. Watchers receive the events
   * on their own threads, as always. During an election, the method first waits for the new leader;
   * if the faults leave no majority, nothing expires.
   *
   * <p>The scheduled jobs and work queues of this cluster's own clients follow the clock. The
   * method returns when the runs and tasks that have become due have succeeded or failed, but waits
   * for 30 s at most. A run that was already under way loses its lease, and is repeated. Tasks that
   * were due already first get 2 s to end.
   */
  public void advanceClock(Duration by) {
    if (by.isNegative()) {
      throw new IllegalArgumentException("the clock cannot be moved backwards: " + LogText.of(by));
    }
    jobTime.settle().completeOnTimeout(null, MAX_SETTLE_SECONDS, TimeUnit.SECONDS).join();
    clients.expectLosses();
    ClockBarrier barrier = new ClockBarrier(settings, members, network);
    barrier.await(); // a lease's time starts only when a leader has applied its grant
    clock.advance(by.toNanos());
    members.forEach(member -> breakable(member).onClockChanged());
    barrier.await();
    jobTime.advance(by).completeOnTimeout(null, MAX_CATCH_UP_SECONDS, TimeUnit.SECONDS).join();
  }

  /** Lets the jobs of a client follow {@link #advanceClock}, and a reset wait for its caches. */
  void shareClockWith(BalsaClient.Builder client) {
    jobTime.environment(clients).applyTo(client);
  }

  /**
   * Expires a lease now, with the same command that the leader proposes when a lease runs out.
   * Returns when the member that received the command has deleted the lease's keys.
   *
   * @throws IllegalStateException if there is no such lease, or no member that could revoke it
   */
  public void expireLease(long leaseId) {
    MessageLite request = LeaseRevokeRequest.newBuilder().setID(leaseId).build();
    if (propose(CommandKind.LEASE_REVOKE, request) instanceof CommandOutcome.Failed failed) {
      throw new IllegalStateException(
          "failed to expire lease " + Long.toHexString(leaseId) + ": " + failed.error().text());
    }
  }

  /**
   * Compacts the whole history: only the newest revision is left, and requests for older ones fail
   * with etcd's compaction error. Returns when that is done.
   *
   * @return the revision that is left
   */
  public long compact() {
    long revision = newestRevision();
    MessageLite request =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    if (propose(CommandKind.COMPACTION, request) instanceof CommandOutcome.Failed failed
        && failed.error() != EtcdError.COMPACTED) { // nothing to compact
      throw new IllegalStateException("cannot compact: " + failed.error().text());
    }
    return revision;
  }

  private long newestRevision() {
    CompletableFuture<Long> revision = new CompletableFuture<>();
    someone()
        .memberApi()
        .reads()
        .linearize(
            ReadReply.of(
                view -> revision.complete(view.revision()),
                error -> revision.completeExceptionally(new IllegalStateException(error.text()))));
    return revision.join();
  }

  private CommandOutcome propose(CommandKind kind, MessageLite request) {
    CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();
    someone()
        .memberApi()
        .writes()
        .propose(kind, request.toByteArray(), Caller.SERVER, outcome::complete);
    return outcome.join();
  }

  /**
   * Returns the leader, or else a running member, which forwards to the leader once it knows it.
   */
  private EmbeddedMember someone() {
    return members.stream()
        .filter(EmbeddedMember::isLeader)
        .findFirst()
        .or(() -> members.stream().filter(EmbeddedMember::isRunning).findFirst())
        .orElseThrow(() -> new IllegalStateException("no member is running"));
  }

  /**
   * Makes every further write to the disk of a member's log fail for lack of space. A member that
   * cannot write its log stops; {@link #freeDisk} and {@link EmbeddedMember#start()} bring it back.
   */
  public void fillDisk(EmbeddedMember member) {
    breakable(member).diskFull(true);
  }

  /** Frees space on the disk of a member's log. */
  public void freeDisk(EmbeddedMember member) {
    breakable(member).diskFull(false);
  }

  /**
   * Ends all faults: restores the network, frees the disks, resumes paused members and starts
   * stopped ones.
   */
  public void repair() {
    resumeAll();
    // All at once: a single one may have to wait for a majority.
    members.forEach(this::freeDisk);
    starter.startAll(
        members.stream().map(EmbeddedMember::lifecycle).filter(each -> !each.isRunning()).toList());
  }

  void resumeAll() {
    heal();
    members.forEach(this::resume);
  }

  private static MemberStorage.Breakable breakable(EmbeddedMember member) {
    return member.storage().breakable().orElseThrow();
  }
}
