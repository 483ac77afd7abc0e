package dev.balsa.server.member.damage;

import static dev.balsa.server.member.damage.Situation.State.ABSENT;
import static dev.balsa.server.member.damage.Situation.State.DAMAGED;
import static dev.balsa.server.member.damage.Situation.State.SOUND;
import static dev.balsa.server.member.damage.Situation.State.STOPPED;

import dev.balsa.server.member.damage.Remedy.Advice;
import dev.balsa.server.member.damage.Situation.Mode;
import dev.balsa.server.member.damage.Situation.Seen;
import dev.balsa.server.state.apply.Alarm;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides whose data are wrong, when a member stops, when it gives up its data for a rebuild or a
 * snapshot, when a CORRUPT alarm is disarmed, and what is left for an operator. Pure functions.
 *
 * <p>[INVARIANT] A member that can run stops only if undamaged voters are a majority without it,
 * and gives up its data only if they also have a leader. Such a majority has every acknowledged
 * write. While it is unknown which of two hashes is right, no member does either.
 */
public final class DamagePolicy {

  /** The alarm for hashes that differ without a majority. No member's removal disarms it. */
  public static final Alarm TIE = new Alarm(0, Alarm.CORRUPT);

  /** Earlier rebuilds count for this long. */
  public static final Duration MEMORY = Duration.ofDays(1);

  /** The pause after the first, second and third rebuild; after one more, the member stays out. */
  private static final List<Duration> PAUSES =
      List.of(Duration.ofSeconds(10), Duration.ofMinutes(1), Duration.ofMinutes(10));

  private static final String TIED = "it is unknown which members have the right data";

  private DamagePolicy() {}

  // ---- Hashes.

  /** What a member concludes about its own data from a comparison. */
  public enum Verdict {
    /** They are right, so the member is a witness from now on. */
    CONFIRMED,
    /** They differ from those of a majority of witnesses. */
    WRONG,
    /** An alarm says that they are damaged, and voters without one have the same hash. */
    NAMED,
    UNDECIDED
  }

  /** Judges a member by a comparison that it has made itself, at its newest revision. */
  public static Verdict verdict(HashTally tally, long self, List<Alarm> alarms, Mode mode) {
    boolean rebuilds = mode != Mode.MANUAL;
    if (tally.hasMajority() && tally.outsiders().contains(self)) {
      return rebuilds ? Verdict.WRONG : Verdict.UNDECIDED;
    } else if (isNamed(self, alarms)) {
      long agreeing =
          tally.compared().stream()
              .filter(id -> tally.voters().contains(id) && !isNamed(id, alarms))
              .count();
      boolean dispensable =
          !tally.differs() && !alarms.contains(TIE) && agreeing > tally.voters().size() / 2;
      return rebuilds && dispensable ? Verdict.NAMED : Verdict.UNDECIDED;
    }
    // After an alarm, all may agree just because the member that disagreed is gone.
    return tally.hasMajority() || (tally.isUnanimous() && !stopsWrites(alarms))
        ? Verdict.CONFIRMED
        : Verdict.UNDECIDED;
  }

  /**
   * Whether the initial check ends the start of a member, which keeps its data. It does unless a
   * majority shows that the member is right, or the quorum needs the member.
   */
  public static boolean refusesStart(HashTally tally, long self) {
    long others =
        tally.compared().stream().filter(id -> id != self && tally.voters().contains(id)).count();
    return tally.differs()
        && tally.outsiders().contains(self)
        && others > tally.voters().size() / 2;
  }

  /** The members that the leader asks for a comparison of their own, since it would decide. */
  public static List<Long> toAsk(HashTally tally, List<Alarm> alarms, Mode mode) {
    return tally.compared().stream()
        .filter(
            id ->
                switch (verdict(tally, id, alarms, mode)) {
                  case WRONG -> true;
                  case CONFIRMED -> tally.copies().contains(id);
                  case NAMED, UNDECIDED -> false;
                })
        .toList();
  }

  /**
   * The alarms that a comparison adds.
   *
   * @param overdue the members that have had their time to repair themselves, or to find a majority
   */
  public static List<Alarm> toRaise(HashTally tally, List<Alarm> alarms, Collection<Long> overdue) {
    if (tally.hasMajority()) {
      return tally.outsiders().stream()
          .filter(id -> !isNamed(id, alarms) && (overdue.contains(id) || stopsWrites(alarms)))
          .map(id -> new Alarm(id, Alarm.CORRUPT))
          .toList();
    }
    boolean settled = tally.compared().containsAll(tally.voters()) || !overdue.isEmpty();
    return tally.differs() && settled && !alarms.contains(TIE) ? List.of(TIE) : List.of();
  }

  /**
   * Whether the leader declares a tie without the hashes that are missing. It cannot wait for them,
   * because a snapshot or a removal may meanwhile erase the difference. Only a voter that may just
   * have been busy gets a second chance.
   *
   * @param connected the members that the leader reaches, with itself
   * @param again whether the previous comparison found a difference and no majority
   */
  public static boolean declaresTie(HashTally tally, Collection<Long> connected, boolean again) {
    return !tally.hasMajority()
        && (again || (tally.differs() && !connected.containsAll(tally.voters())));
  }

  /**
   * Whether a comparison at the newest revision ends a tie. Those that differ have their own alarms
   * first, and only a self-managing cluster lets writes go on without an operator.
   */
  public static boolean endsTie(HashTally tally, List<Alarm> alarms, Mode mode) {
    return alarms.contains(TIE)
        && tally.hasMajority()
        && tally.outsiders().stream().allMatch(id -> isNamed(id, alarms))
        && (mode != Mode.MANUAL || tally.differs());
  }

  /** Whether an alarm has gone with its member. */
  public static boolean isStale(Alarm alarm, Collection<Long> removed) {
    return !alarm.equals(TIE) && removed.contains(alarm.memberId());
  }

  /** Whether a CORRUPT alarm names a member. */
  public static boolean isNamed(long id, List<Alarm> alarms) {
    return alarms.contains(new Alarm(id, Alarm.CORRUPT));
  }

  private static boolean stopsWrites(List<Alarm> alarms) {
    return alarms.stream().anyMatch(alarm -> alarm.type() == Alarm.CORRUPT);
  }

  // ---- Snapshots.

  /**
   * Whether a member's data may be wrong, so that its snapshot must not replace the last others.
   */
  public static boolean isDisputed(long senderId, List<Alarm> alarms) {
    return alarms.contains(TIE) || isNamed(senderId, alarms);
  }

  /**
   * Whether a member gives up its data for the snapshot of a disputed leader. It does if they live
   * on in that leader, or in a member that is further ahead. One that is equally far could be
   * giving up its own at the same time.
   *
   * @param tally at this member's revision
   * @param ahead the members with a higher revision
   */
  public static boolean takesDisputedSnapshot(
      HashTally tally, long self, long leaderId, Collection<Long> ahead) {
    return tally.groups().stream()
        .filter(group -> group.contains(self))
        .flatMap(Collection::stream)
        .anyMatch(id -> id == leaderId || ahead.contains(id));
  }

  // ---- Stops and rebuilds.

  /**
   * Whether a member stops because others contradict its log or its membership. It does if no
   * quorum is left that it could serve, and keeps its data. A leader stands for the majority that
   * has elected it; and the member's vote must not help to elect another.
   *
   * @param opponents the members with which it cannot work
   * @param byLeader whether the leader of its own cluster is one of them
   */
  public static boolean isExcluded(
      List<Long> voters, Collection<Long> opponents, boolean byLeader) {
    long rest = voters.stream().filter(id -> !opponents.contains(id)).count();
    return byLeader || (rest < voters.size() && rest <= voters.size() / 2);
  }

  /**
   * Whether a process stops because a member refuses it for another one with its ID. Without a
   * leader, each of the two may be refused by another voter. If the quorum needs their vote, only
   * the voter with the lowest ID counts, so that one of them stays.
   *
   * @param leaderId 0 for none
   * @param accepting the other members that are connected to this process
   */
  public static boolean yieldsToDuplicate(
      List<Long> voters, long leaderId, long refuser, Collection<Long> accepting) {
    if (leaderId != 0) {
      return refuser == leaderId;
    }
    List<Long> running =
        voters.stream().filter(id -> id == refuser || accepting.contains(id)).sorted().toList();
    return running.contains(refuser)
        && (running.size() > voters.size() / 2 || running.get(0) == refuser);
  }

  /**
   * Whether absent members stay in the cluster beyond their timeout. A removed one joins anew with
   * the leader's data, and its own may be the last right ones.
   */
  public static boolean keepsAbsentMembers(List<Alarm> alarms) {
    return alarms.contains(TIE);
  }

  /** What damage means for a member that keeps running, from the mildest to the worst. */
  public enum Effect {
    /** Checksums protect its clients. */
    FAILED_READS,
    WRONG_ANSWERS,
    /** Its files are gone: it can acknowledge no write, and its data end with its process. */
    LOST_FILES
  }

  /** Why a damaged member keeps running; empty if it stops now. */
  public static Optional<String> obstacleToStop(Situation seen, long self, Effect effect) {
    List<Long> voters = seen.where(Seen::voter).stream().map(Seen::id).toList();
    if (seen.alarms().contains(TIE)) {
      return Optional.of(TIED);
    } else if (seen.swapping()) {
      return Optional.of("a vote is being moved");
    } else if (voters.equals(List.of(self))) {
      return Optional.of("it is the only voter");
    } else if (!seen.isQuorum(SOUND)) {
      return Optional.of("the other voters have no undamaged quorum");
    } else if (seen.mode() == Mode.PAUSED
        && voters.contains(self)
        && effect == Effect.FAILED_READS) {
      return Optional.of("membership changes are paused");
    }
    return Optional.empty();
  }

  /**
   * Why a member that has stopped keeps its data; empty if it sets them aside and joins anew.
   *
   * @param confirmed whether the others have shown that they have a leader without it
   * @param rebuilds how long ago its earlier rebuilds were, within {@link #MEMORY}
   */
  public static Optional<String> obstacleToRebuild(
      Situation seen, boolean confirmed, List<Duration> rebuilds) {
    if (seen.alarms().contains(TIE)) {
      return Optional.of("its data are kept, because " + TIED);
    } else if (!seen.isQuorum(SOUND, ABSENT)) {
      return Optional.of(tooManyDamaged(seen));
    } else if (!seen.isQuorum(SOUND) || !confirmed) {
      return Optional.of(
          "its data are kept until a majority of undamaged voters answers and has a leader");
    }
    return backoff(rebuilds);
  }

  /** Describes a cluster whose undamaged voters are no majority. */
  public static String tooManyDamaged(Situation seen) {
    return "too many voters are damaged (%s) to rebuild one, so all data are kept"
        .formatted(names(seen.voters(DAMAGED, STOPPED)));
  }

  /** Whether damage has returned so often that the member stays out. */
  public static boolean givesUp(List<Duration> rebuilds) {
    return rebuilds.size() > PAUSES.size();
  }

  private static Optional<String> backoff(List<Duration> rebuilds) {
    if (givesUp(rebuilds)) {
      return Optional.of(
          "it was rebuilt %d times within a day, and stays out: %s"
              .formatted(rebuilds.size(), Remedy.REPLACE_DISK.words()));
    }
    return rebuilds.stream()
        .min(Comparator.naturalOrder())
        .filter(latest -> latest.compareTo(PAUSES.get(rebuilds.size() - 1)) < 0)
        .map(
            latest ->
                "it was rebuilt shortly before, so the next rebuild waits until %d s after that; check its disk"
                    .formatted(PAUSES.get(rebuilds.size() - 1).toSeconds()));
  }

  // ---- Remedies.

  /**
   * What an operator has to do for a damaged member that keeps running.
   *
   * @param refused whether a member refuses the snapshot of a disputed leader
   */
  public static Optional<Advice> advice(Situation seen, Effect effect, boolean refused) {
    if (effect == Effect.LOST_FILES) {
      // Every other remedy stops the member, or needs it to acknowledge a change.
      return Optional.of(Remedy.SAVE.advice());
    }
    return refused ? Optional.of(Remedy.DECIDE_TIE.advice()) : advice(seen);
  }

  /** What an operator has to do for the damaged members; empty if the cluster has a next step. */
  public static Optional<Advice> advice(Situation seen) {
    if (seen.alarms().contains(TIE)) {
      return Optional.of(Remedy.DECIDE_TIE.advice());
    } else if (!seen.isQuorum(SOUND, DAMAGED)) {
      return Optional.of(withoutQuorum(seen));
    } else if (seen.mode() == Mode.PAUSED && !seen.voters(DAMAGED, STOPPED).isEmpty()) {
      return Optional.of(Remedy.RESUME.advice());
    }
    boolean swaps =
        seen.mode() == Mode.SELF_MANAGING
            && !seen.voters(DAMAGED, STOPPED).isEmpty()
            && !seen.where(each -> !each.voter() && each.state() == SOUND).isEmpty();
    if (seen.isQuorum(SOUND) || swaps) {
      return Optional.empty();
    } else if (seen.isQuorum(SOUND, ABSENT)) {
      return Optional.of(Remedy.BRING_BACK.advice(names(seen.voters(ABSENT))));
    }
    return Optional.of(
        seen.mode() == Mode.MANUAL ? Remedy.ADD_MEMBERS.advice() : Remedy.START_MEMBER.advice());
  }

  /** An absent voter may have writes that no survivor has, so it comes before a recovery. */
  private static Advice withoutQuorum(Situation seen) {
    if (!seen.voters(ABSENT).isEmpty()) {
      return Remedy.BRING_BACK.advice(names(seen.voters(ABSENT)));
    }
    return seen.where(each -> each.state() == SOUND).stream()
        .max(Comparator.comparingLong(Seen::index).thenComparing(Seen::name))
        .map(best -> Remedy.RECOVER.advice(best.name()))
        .orElseGet(Remedy.RESTORE::advice);
  }

  /**
   * What an operator has to do about CORRUPT alarms; empty if they go with a rebuild.
   *
   * @param refused whether a member refuses the snapshot of a disputed leader; every other remedy
   *     would end the dispute, and so replace that member's data unseen
   */
  public static Optional<Advice> advice(
      List<Alarm> alarms, List<Long> voters, Mode mode, boolean refused) {
    if (alarms.contains(TIE) || refused) {
      return Optional.of(Remedy.DECIDE_TIE.advice());
    } else if (voters.stream().filter(id -> !isNamed(id, alarms)).count() <= voters.size() / 2) {
      return Optional.of(Remedy.DISARM.advice());
    }
    return switch (mode) {
      case MANUAL -> Optional.of(Remedy.REBUILD.advice());
      case PAUSED -> Optional.of(Remedy.RESUME.advice());
      case SELF_MANAGING -> Optional.empty();
    };
  }

  private static String names(List<Seen> members) {
    return members.stream().map(Seen::name).sorted().collect(Collectors.joining(", "));
  }
}
