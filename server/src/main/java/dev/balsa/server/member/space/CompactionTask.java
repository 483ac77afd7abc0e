package dev.balsa.server.member.space;

import dev.balsa.api.CompactionRequest;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.space.CompactionPolicy.Early;
import dev.balsa.server.member.space.CompactionPolicy.HistoryState;
import dev.balsa.server.member.space.CompactionPolicy.Participant;
import dev.balsa.server.member.space.CompactionPolicy.Scheduled;
import dev.balsa.server.member.space.CompactionPolicy.Stuck;
import dev.balsa.server.member.space.CompactionPolicy.Verdict;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import dev.balsa.server.storage.store.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Executes the {@link CompactionPolicy} while this member leads. Runs do not overlap. */
public final class CompactionTask implements PeriodicTask {

  private static final Log LOG = Log.of(CompactionTask.class);

  /** The kind of the notice in the cluster's status. */
  private static final String NOTICE = "compaction";

  private static final long RETRY_NANOS = 5_000_000_000L;

  private final MemberApi api;
  private final Retentions retentions;
  private final Supplier<Map<Long, HealthReport>> reports;
  private boolean warned;

  /** When the last compaction failed; null if it did not. */
  private Long failedNanos;

  /**
   * @param reports the newest report of each member, this one included
   */
  public CompactionTask(
      MemberApi api, Retentions retentions, Supplier<Map<Long, HealthReport>> reports) {
    this.api = api;
    this.retentions = retentions;
    this.reports = reports;
  }

  @Override
  public void run(TaskRun run) {
    Verdict verdict = run.leads() ? CompactionPolicy.decide(state()) : new CompactionPolicy.Keep();
    if (verdict instanceof Stuck stuck && stuck.refusesWrites()) {
      api.cluster().health().alarm(NOTICE, stuck.wayOut());
    } else if (verdict instanceof Stuck stuck) {
      api.cluster().health().notice(NOTICE, stuck.wayOut());
    } else {
      api.cluster().health().clear(NOTICE);
    }
    if (failedNanos != null && run.nowNanos() - failedNanos < RETRY_NANOS) {
      return;
    }
    switch (verdict) {
      case Scheduled(long revision) ->
          compact(run, revision, () -> LOG.info("completed auto compaction", "revision", revision));
      case Early early -> compact(run, early.revision(), () -> log(early));
      case CompactionPolicy.Keep _, Stuck _ -> {}
    }
  }

  private HistoryState state() {
    View view = api.reads().view();
    Map<Long, HealthReport> known = reports.get();
    List<Participant> members = new ArrayList<>();
    long refusedBytes = 0;
    for (MemberInfo member : api.cluster().members()) {
      HealthReport report = known.getOrDefault(member.id(), HealthReport.getDefaultInstance());
      if (report.getSpace().getCompactedRevision() == view.compactRevision()) {
        refusedBytes = Math.max(refusedBytes, report.getSpace().getRefusedBytes());
      }
      members.add(
          new Participant(
              member.label(),
              !member.learner(),
              report.getSpace().getOversized(),
              retentions.consentOf(member.id()),
              retentions.releasedBy(member.id()),
              report.hasSpace() ? rooms(report.getHeap(), report.getSpace()) : List.of()));
    }
    return new HistoryState(view.revision(), view.compactRevision(), refusedBytes, members);
  }

  private static List<Room> rooms(HealthReport.Heap heap, HealthReport.Space space) {
    HeapShare share = new HeapShare(heap.getShareBytes(), heap.getCeilingBytes());
    List<Room> rooms = new ArrayList<>();
    BiConsumer<Room, Long> add =
        (room, reserveBytes) -> {
          boolean counts = room.resource() != Room.Resource.HEAP || !space.getOversized();
          if (space.getKeepsReserve() && room.isFull() && counts) {
            rooms.add(room.ofReserve(reserveBytes));
          }
          rooms.add(room);
        };
    if (!space.getGrowing()) {
      add.accept(
          new Room(
              Room.Resource.HEAP,
              space.getCompactedRevision(),
              share.writeLimitBytes() - heap.getUsedBytes(),
              space.getHistoryHeapBytes(),
              share.bytes() / Room.SHARE_PER_MARGIN,
              space.getWatcherBytes()),
          (share.bytes() - share.writeLimitBytes()) / 2);
    }
    if (space.hasDisk()) {
      HealthReport.Disk disk = space.getDisk();
      add.accept(
          Room.ofQuota(
              disk.getCompactedRevision(),
              space.getQuotaBytes(),
              disk.getSizeBytes(),
              disk.getHistoryBytes()),
          NoSpaceAlarmReset.marginBytes(space.getQuotaBytes()));
    }
    return rooms;
  }

  private void compact(TaskRun run, long revision, Runnable done) {
    byte[] body = CompactionRequest.newBuilder().setRevision(revision).build().toByteArray();
    CommandReply reply =
        CommandReply.during(
            run,
            outcome -> {
              failedNanos = null;
              if (!(outcome instanceof CommandOutcome.Failed failed)) {
                done.run();
              } else if (failed.error() != EtcdError.COMPACTED) {
                failedNanos = run.nowNanos();
                LOG.warn(
                    "failed auto compaction", "revision", revision, "error", failed.error().text());
              }
            });
    api.writes().propose(CommandKind.COMPACTION, body, Caller.SERVER, reply);
  }

  private void log(Early early) {
    if (early.resource() == Room.Resource.HEAP && !warned) {
      warned = true;
      LOG.warn(
          "a voter's share of the heap is nearly full, so the oldest history is compacted from now"
              + " on; to keep more, raise -Xmx or set --auto-compaction-retention",
          "member",
          early.voter());
    }
    LOG.info(
        switch (early.resource()) {
          case HEAP -> "compacted to free the heap";
          case QUOTA -> "compacted early, because the store nears its quota";
          case RESERVE -> "compacted early, because the store is full";
        },
        "revision",
        early.revision(),
        "member",
        early.voter());
  }
}
