package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.ListenableFuture;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that cancel many calls: etcd's clients do so, and attackers do. */
class FrameFloodLimitTest {

  private static final int CALLS = 6_000;
  private static final int IN_FLIGHT = 100;

  /** Another call of the same connection, which must not end when others are reset. */
  private static ClientCall<WatchRequest, WatchResponse> watch(
      ServerFixture server, CompletableFuture<Status> ended) {
    ClientCall<WatchRequest, WatchResponse> watch =
        server.channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    watch.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
          }
        },
        new Metadata());
    watch.request(1);
    return watch;
  }

  private static void assertServes(ServerFixture server, CompletableFuture<Status> watchEnded) {
    assertEquals(
        0, KVGrpc.newBlockingStub(server.channel).range(rangeOf("none").build()).getCount());
    assertFalse(watchEnded.isDone(), () -> "the watch ended with " + watchEnded.join());
  }

  @Test
  @Tag("extended")
  void thousandsOfRenewalsCancelledAfterTheResponseAreNotThrottled() throws InterruptedException {
    try (ServerFixture server = new ServerFixture()) {
      CompletableFuture<Status> ended = new CompletableFuture<>();
      watch(server, ended);
      LeaseGrpc.newBlockingStub(server.channel)
          .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(100).build());
      BlockingQueue<Long> answers = new LinkedBlockingQueue<>();
      for (int i = 0; i < CALLS; i++) {
        renewOnce(server, answers);
        if (i >= IN_FLIGHT) {
          assertEquals(100L, answers.poll(1, TimeUnit.MINUTES), "renewal " + (i - IN_FLIGHT));
        }
      }
      assertServes(server, ended);
    }
  }

  private static void renewOnce(ServerFixture server, BlockingQueue<Long> answers) {
    ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
        server.channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(LeaseKeepAliveResponse message) {
            answers.add(message.getTTL());
            call.cancel("one is enough", null);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (status.getCode() != Status.Code.CANCELLED) {
              answers.add(-1L);
            }
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(7).build());
  }

  @Test
  @Tag("extended")
  void thousandsOfExpiredCallsAreNotThrottled() throws InterruptedException {
    try (ServerFixture server = new ServerFixture()) {
      CompletableFuture<Status> ended = new CompletableFuture<>();
      watch(server, ended);
      PutRequest put = putOf("k", "").build();
      List<ListenableFuture<PutResponse>> puts = new ArrayList<>();
      for (int i = 0; i < 2 * CALLS; i++) {
        puts.add(
            KVGrpc.newFutureStub(server.channel)
                .withDeadlineAfter(1, TimeUnit.MILLISECONDS)
                .put(put));
      }
      for (ListenableFuture<PutResponse> each : puts) {
        try {
          each.get();
        } catch (ExecutionException e) {
          assertEquals(Status.Code.DEADLINE_EXCEEDED, Status.fromThrowable(e).getCode());
        }
      }
      assertServes(server, ended);
    }
  }

  @Test
  void pausesReadingDuringARapidResetFlood() throws Http2Exception {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    DefaultHttp2Connection connection = new DefaultHttp2Connection(true);
    connection.addListener(new FrameFloodLimit(channel));
    int id = 1;
    for (int i = 0; i < 10 * FrameFloodLimit.MAX_CANCELLED; i++, id += 2) {
      Http2Stream answered = connection.remote().createStream(id, false);
      answered.headersSent(false);
      answered.close();
    }
    assertTrue(channel.config().isAutoRead(), "answered calls count for nothing");
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < FrameFloodLimit.MAX_CANCELLED; i++, id += 2) {
        assertTrue(channel.config().isAutoRead(), "call " + i + " of round " + round);
        connection.remote().createStream(id, false).close();
      }
      assertFalse(channel.config().isAutoRead());
      connection.remote().createStream(id, false).close(); // was in the buffer already
      id += 2;
      channel.advanceTimeBy(FrameFloodLimit.WINDOW_MILLIS, TimeUnit.MILLISECONDS);
      channel.runScheduledPendingTasks();
    }
    assertTrue(channel.config().isAutoRead());
    channel.finishAndReleaseAll();
  }
}
