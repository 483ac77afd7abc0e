package dev.balsa.jepsen.live.client;

import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.HistoryRecorder;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * A client that sends one operation after the other and records requests and answers. Not
 * thread-safe.
 */
public record Session(
    int client, LiveConnections connections, Journal journal, long deadlineMillis) {

  /** Sends a request to a member; null if it failed, whether or not the request took effect. */
  RecordedReply ask(int member, Request request) {
    HistoryRecorder.Call call =
        journal.recorder().invoke(client, connections.name(member), request);
    // Asked first, because the member may be restarted as another program right after it answers.
    boolean etcd = connections.isEtcd(member);
    RecordedReply reply;
    try {
      reply = sendAsKnown(member, request);
    } catch (StatusRuntimeException e) {
      failed(member, etcd, call, AllowedErrors.ofConnection(e.getStatus()));
      return null;
    }
    call.answered(reply);
    if (reply.madeRevision()) {
      journal.wrote();
    } else {
      journal.read();
    }
    return reply;
  }

  private void failed(int member, boolean etcd, HistoryRecorder.Call call, Status status) {
    String error = AllowedErrors.describe(status);
    if (status.getCode() == Status.Code.UNAVAILABLE) {
      connections.retryNow(member);
      call.unknown(error);
    } else if (error.equals(AllowedErrors.OWN_DEADLINE)) {
      call.unknown(error);
    } else {
      call.failed(String.valueOf(status.getDescription()));
    }
    journal.failed(error);
    if (!(etcd ? AllowedErrors.isAllowedFromEtcd(error) : AllowedErrors.isAllowed(error))) {
      journal.violation(
          "an error that no fault explains: " + error + ", from " + connections.name(member));
    }
  }

  /** A linearizable read of one key; null if it failed. */
  RecordedReply.Range read(int member, String key) {
    return (RecordedReply.Range) ask(member, Request.Range.of(key, ""));
  }

  /**
   * Retries with a new token: a restarted member has forgotten the old one, and rejects it before
   * it executes the request.
   */
  private RecordedReply sendAsKnown(int member, Request request) {
    try {
      return send(member, request);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNAUTHENTICATED) {
        throw e;
      }
      return send(member, request);
    }
  }

  private RecordedReply send(int member, Request request) {
    return ApiRequestConverter.send(connections.channel(member), request, deadlineMillis);
  }
}
