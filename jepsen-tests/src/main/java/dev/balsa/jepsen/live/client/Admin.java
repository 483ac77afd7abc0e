package dev.balsa.jepsen.live.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.Event;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.jepsen.history.ApiResponseConverter;
import dev.balsa.jepsen.history.HistoryRecorder;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.WatchLog;
import io.grpc.CallOptions;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Inspects members from outside: the leader, their progress and their content. Thread-safe. */
public record Admin(LiveConnections connections) {
  private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});
  private static final int MAX_STATUS_MILLIS = 1_000;
  private static final int MAX_READ_SECONDS = 60;
  private static final int MAX_LEADER_SECONDS = 120;
  private static final int POLL_MILLIS = 20;
  private static final int NO_LEADER = -1;

  /** A member's status; null if it does not answer promptly. */
  public StatusResponse status(int member) {
    try {
      return MaintenanceGrpc.newBlockingStub(connections.channel(member))
          .withDeadlineAfter(MAX_STATUS_MILLIS, TimeUnit.MILLISECONDS)
          .status(StatusRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      connections.retryNow(member);
      return null;
    }
  }

  /** The leader in the newest term that any member knows; -1 if there is none. */
  public int leader(List<Integer> members) {
    int leader = NO_LEADER;
    long newest = 0;
    for (int member : members) {
      StatusResponse status = status(member);
      if (status != null
          && status.getLeader() == status.getHeader().getMemberId()
          && status.getRaftTerm() > newest) {
        leader = member;
        newest = status.getRaftTerm();
      }
    }
    return leader;
  }

  public int awaitLeader(List<Integer> members) throws InterruptedException {
    for (int i = 0; i < MAX_LEADER_SECONDS * 1_000 / POLL_MILLIS; i++) {
      int leader = leader(members);
      if (leader != NO_LEADER) {
        return leader;
      }
      Thread.sleep(POLL_MILLIS);
    }
    throw new AssertionError("no member became the leader within " + MAX_LEADER_SECONDS + " s");
  }

  /**
   * The revision of the store.
   *
   * @param local whether to read the member's local revision, which may lag behind
   */
  public long revision(int member, boolean local) {
    RangeRequest count = everything().setCountOnly(true).setSerializable(local).build();
    return kv(member).range(count).getHeader().getRevision();
  }

  public List<KeyVersion> contents(int member, long revision) {
    return ApiResponseConverter.versions(
        kv(member)
            .range(everything().setSerializable(true).setRevision(revision).build())
            .getKvsList());
  }

  /** Deletes all keys with a prefix of ASCII characters. */
  public void deletePrefix(int member, String prefix) {
    String end =
        prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1);
    kv(member)
        .deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFromUtf8(end))
                .build());
  }

  /** The hash over all revisions up to this one. */
  public HashKVResponse hash(int member, long revision) {
    return MaintenanceGrpc.newBlockingStub(connections.channel(member))
        .withDeadlineAfter(MAX_READ_SECONDS, TimeUnit.SECONDS)
        .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
  }

  private static RangeRequest.Builder everything() {
    return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
  }

  private KVGrpc.KVBlockingStub kv(int member) {
    return KVGrpc.newBlockingStub(connections.channel(member))
        .withDeadlineAfter(MAX_READ_SECONDS, TimeUnit.SECONDS);
  }

  /** Records a member's history between two revisions, both inclusive, as a watch. */
  public void recordHistory(int member, long from, long to, HistoryRecorder recorder)
      throws InterruptedException {
    if (from > to) {
      return;
    }
    WatchCreateRequest create =
        WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setStartRevision(from).build();
    WatchLog log = recorder.watch(0, connections.name(member), create, -1);
    long last = from - 1;
    try {
      var watch =
          ClientCalls.blockingBidiStreamingCall(
              connections.channel(member), WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
      watch.write(WatchRequest.newBuilder().setCreateRequest(create).build());
      while (last < to) {
        WatchResponse response = watch.read(MAX_READ_SECONDS, TimeUnit.SECONDS);
        if (response == null || response.getCanceled()) {
          throw new TimeoutException("the watch ended: " + response);
        }
        log.onResponse(response);
        for (Event event : response.getEventsList()) {
          last = event.getKv().getModRevision();
        }
      }
      watch.cancel("all is known", null);
      log.ended("all is known");
    } catch (StatusException | TimeoutException e) {
      throw new AssertionError(
          "the history of %s from %d ended at %d, before %d"
              .formatted(connections.name(member), from, last, to),
          e);
    }
  }
}
