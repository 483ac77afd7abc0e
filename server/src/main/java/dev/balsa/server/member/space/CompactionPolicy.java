package dev.balsa.server.member.space;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Decides every automatic compaction of a cluster: by retention, for a quota and for the heap. A
 * pure function, which {@link CompactionTask} calls. A compaction cannot be undone, so these
 * invariants hold:
 *
 * <ol>
 *   <li>Members without a vote change nothing. Nor do the heaps of a minority of voters that has
 *       started beyond its share, because they do not stop the cluster's writes.
 *   <li>On schedule, only history goes that the retention of every voter has released.
 *   <li>Other history goes only if no voter forbids it, and if that makes room on a voter whose
 *       writes are about to stop; the older half at a time, or more if an embedded member is full.
 *   <li>Figures from before the last compaction justify no further one.
 *   <li>If a voter is full, the decision is to compact, or it names the way out.
 * </ol>
 */
final class CompactionPolicy {

  /** What a member's settings say about giving up history to make room. */
  enum Consent {
    GIVEN,
    REFUSED,
    /** The leader has just started, and has not heard of this member's settings. */
    AWAITED
  }

  /**
   * What the leader knows about a member.
   *
   * @param oversized whether it has started with more data than its share of the heap admits
   * @param released the revision before which its retention needs no history; empty without one
   * @param rooms empty if it is away
   */
  record Participant(
      String name,
      boolean votes,
      boolean oversized,
      Consent consent,
      OptionalLong released,
      List<Room> rooms) {}

  /**
   * What the leader knows about the cluster.
   *
   * @param compactedRevision -1 if there was no compaction
   * @param refusedBytes the heap that a write needed which was refused for lack of it; else 0
   */
  record HistoryState(
      long revision, long compactedRevision, long refusedBytes, List<Participant> members) {}

  /** What to do. */
  sealed interface Verdict {}

  /** Nothing is due. */
  record Keep() implements Verdict {}

  /** Compacts the history that all retentions have released. */
  record Scheduled(long revision) implements Verdict {}

  /** Compacts to make room on a voter. */
  record Early(long revision, String voter, Room.Resource resource) implements Verdict {}

  /**
   * A voter is full, and an operator is needed.
   *
   * @param wayOut the reason and the remedy, for the cluster's status
   * @param refusesWrites true for a heap; a quota has a tenth left, and then an alarm of its own
   */
  record Stuck(String wayOut, boolean refusesWrites) implements Verdict {}

  private record Need(String voter, Room room) {}

  /**
   * The keys that a job has deleted in a full store take space until a compaction has passed that
   * delete, and each step towards it rewrites the store while the application waits.
   */
  private static final int REVISIONS_PER_KEPT_WHEN_FULL = 16;

  private CompactionPolicy() {}

  static Verdict decide(HistoryState state) {
    List<Participant> voters = state.members().stream().filter(Participant::votes).toList();
    long compacted = Math.max(0, state.compactedRevision());
    long released = voters.stream().flatMapToLong(CompactionPolicy::released).min().orElse(0);
    if (Math.min(released, state.revision()) > compacted) {
      return new Scheduled(Math.min(released, state.revision()));
    }
    boolean minority = 2 * voters.stream().filter(Participant::oversized).count() < voters.size();
    List<Need> needs =
        voters.stream()
            .flatMap(voter -> needs(voter, state, !(minority && voter.oversized())))
            .toList();
    Optional<Need> pressing =
        needs.stream()
            .filter(need -> need.room.needsCompaction() && state.revision() > compacted)
            .findFirst();
    Optional<Participant> objector =
        voters.stream().filter(voter -> voter.consent() != Consent.GIVEN).findFirst();
    if (pressing.isPresent() && objector.isEmpty()) {
      Room.Resource resource = pressing.get().room.resource();
      long kept =
          (state.revision() - compacted)
              / (resource == Room.Resource.RESERVE ? REVISIONS_PER_KEPT_WHEN_FULL : 2);
      return new Early(state.revision() - kept, pressing.get().voter, resource);
    }
    List<Need> full =
        needs.stream()
            .filter(need -> need.room.isFull() && need.room.resource() != Room.Resource.RESERVE)
            .toList();
    if (full.isEmpty()) {
      return new Keep();
    }
    Optional<Need> ofHeap =
        full.stream().filter(need -> need.room.resource() == Room.Resource.HEAP).findFirst();
    return new Stuck(
        pressing.isEmpty() ? futile(ofHeap.orElse(full.get(0))) : objection(objector.get()),
        ofHeap.isPresent());
  }

  private static LongStream released(Participant voter) {
    return voter.consent() == Consent.AWAITED ? LongStream.of(0) : voter.released().stream();
  }

  /** A write that no compaction could admit must not hide the need of smaller ones. */
  private static Stream<Need> needs(Participant voter, HistoryState state, boolean heapCounts) {
    return voter.rooms().stream()
        .filter(room -> heapCounts || room.resource() != Room.Resource.HEAP)
        .filter(room -> room.compactedRevision() == state.compactedRevision())
        .flatMap(room -> Stream.of(room, room.after(state.refusedBytes())))
        .map(room -> new Need(voter.name(), room));
  }

  private static String futile(Need full) {
    return "the history is kept, because it is not what fills member %s: %s"
        .formatted(
            full.voter,
            full.room.resource() == Room.Resource.HEAP
                ? "delete keys or close watchers, or raise -Xmx"
                : "delete keys, or raise --quota-backend-bytes");
  }

  private static String objection(Participant voter) {
    String reason =
        voter.consent() == Consent.AWAITED
            ? "the retention of voter %s is not known yet: start that member, or run"
            : "voter %s is set to keep it: shorten its retention, or run";
    return "the history is kept, because "
        + reason.formatted(voter.name())
        + " balsactl compaction REVISION";
  }
}
