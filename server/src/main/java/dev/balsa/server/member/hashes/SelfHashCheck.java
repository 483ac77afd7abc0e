package dev.balsa.server.member.hashes;

import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.MvccException;
import dev.balsa.server.member.DamageMonitor;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.SnapshotGate;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.damage.DamagePolicy.Effect;
import dev.balsa.server.member.damage.DamagePolicy.Verdict;
import dev.balsa.server.member.damage.HashTally;
import dev.balsa.server.member.damage.Situation.Mode;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Compares this member's data with the others', and carries out what {@link DamagePolicy}
 * concludes. It runs when the leader asks for it, while a CORRUPT alarm names this member or its
 * {@link SnapshotGate} holds a snapshot back, and on the leader during a tie. No member is judged
 * on the leader's word, because the leader may be the one that differs.
 */
public final class SelfHashCheck implements PeriodicTask {
  private static final Log LOG = Log.of(SelfHashCheck.class);
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** A member hashes for one other at a time, so a comparison may lack answers by chance. */
  private static final int ATTEMPTS = 4;

  /**
   * This member's hash, the generation of the data that it covers, and the snapshot that would
   * replace them.
   */
  private record Own(HashKv hash, long generation, Optional<SnapshotGate.Offer> offer) {}

  private final MemberApi memberApi;
  private final PeerLink peers;

  private volatile boolean decided;

  /** It waits for a tick, so that the others have reached its revision. */
  private volatile Own mine;

  // Node agent only.
  private List<Alarm> seenAlarms = List.of();
  private int attemptsLeft;
  private long pauseNanos = MIN_PAUSE_NANOS;
  private long nextNanos;

  public SelfHashCheck(MemberApi memberApi, PeerLink peers, long nowNanos) {
    this.memberApi = memberApi;
    this.peers = peers;
    this.nextNanos = nowNanos;
  }

  private DamageMonitor damage() {
    return memberApi.maintenance().damage();
  }

  @Override
  public void run(TaskRun run) {
    long nowNanos = run.nowNanos();
    Own own = mine;
    if (own != null) {
      mine = null;
      PeerHashRound.ask(
          peers,
          memberApi,
          own.hash(),
          run.awaiting(
              result -> run.inBackground(memberApi.background(), () -> conclude(own, result))));
      return;
    }
    if (decided) {
      decided = false;
      attemptsLeft = 0;
    }
    List<Alarm> alarms = memberApi.cluster().alarms();
    boolean requested = damage().takeComparisonRequest();
    if (requested || !alarms.equals(seenAlarms)) {
      seenAlarms = alarms;
      attemptsLeft = requested ? ATTEMPTS : attemptsLeft;
      pauseNanos = MIN_PAUSE_NANOS;
      nextNanos = nowNanos + Math.min(nextNanos - nowNanos, MIN_PAUSE_NANOS);
    }
    boolean suspected =
        attemptsLeft > 0 || DamagePolicy.isNamed(memberApi.cluster().memberId(), alarms);
    boolean needed =
        (suspected && damage().found().isEmpty())
            || (run.leads() && alarms.contains(DamagePolicy.TIE))
            || damage().snapshots().waiting().isPresent();
    if (needed && nowNanos - nextNanos >= 0) {
      attemptsLeft = Math.max(0, attemptsLeft - 1);
      nextNanos = nowNanos + pauseNanos;
      pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
      run.inBackground(memberApi.background(), this::hash);
    }
  }

  private void hash() {
    try {
      long generation = damage().provenance().generation();
      Optional<SnapshotGate.Offer> offer = damage().snapshots().waiting();
      mine = new Own(memberApi.reads().view().hashKv(0), generation, offer);
    } catch (MvccException e) {
      LOG.warn("failed to hash this member's data; will retry", "error", e.getMessage());
    }
  }

  /** In the background, because a confirmation is written to the disk. */
  private void conclude(Own own, PeerHashRound.Result result) {
    if (own.offer().isPresent()) { // its alarms and members are too old for other conclusions
      damage().snapshots().compared(own.offer().get(), result.tally(), result.aheadOf(own.hash()));
    } else if (own.generation() == damage().provenance().generation()) {
      actOn(own, result);
    }
  }

  private void actOn(Own own, PeerHashRound.Result result) {
    HashTally tally = result.tally();
    List<Alarm> alarms = memberApi.cluster().alarms();
    Mode mode = Mode.of(memberApi.cluster().autopilot());
    DamagePolicy.toRaise(tally, alarms, List.of())
        .forEach(alarm -> CorruptAlarms.raise(memberApi, alarm));
    // A tie stops writes, so a member with more revisions does not agree, whatever its hash.
    if (DamagePolicy.endsTie(tally.isolating(result.aheadOf(own.hash())), alarms, mode)) {
      CorruptAlarms.endTie(memberApi);
    }
    Verdict verdict = DamagePolicy.verdict(tally, memberApi.cluster().memberId(), alarms, mode);
    switch (verdict) {
      case CONFIRMED -> {
        LOG.info("this member's data match the others'", "revision", own.hash().hashRevision());
        damage().provenance().confirm(own.generation());
      }
      case WRONG ->
          damage()
              .report(
                  new DataDamagedException("its data differ from the majority's"),
                  Effect.WRONG_ANSWERS);
      case NAMED -> damage().report(new DataDamagedException("a CORRUPT alarm names it"));
      case UNDECIDED -> LOG.warn("comparing hashes has decided nothing, so the data are kept");
    }
    decided = verdict != Verdict.UNDECIDED;
  }
}
