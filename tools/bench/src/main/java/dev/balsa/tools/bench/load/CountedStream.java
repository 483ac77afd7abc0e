package dev.balsa.tools.bench.load;

import com.google.protobuf.ByteString;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.tools.bench.wire.Connection;
import dev.balsa.tools.bench.wire.Status;
import dev.balsa.tools.bench.wire.Stream;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;

/** A watch stream with many watchers: creates them, then counts events and measures their age. */
final class CountedStream extends Stream {
  private static final String PATH = "/etcdserverpb.Watch/Watch";
  private static final int MAX_UNANSWERED = 256;
  private static final int HEADER_CREATED = 3;
  private static final int HEADER_CANCELED = 4;
  private static final int EVENTS = 11;

  /** Field numbers of {@code mvccpb.Event} and of the {@code mvccpb.KeyValue} in it. */
  private static final int KV = 2;

  private static final int VALUE = 5;

  private final Connection connection;
  private final NumberedKeys keys;
  private final WatchPlan plan;
  private final EventCount events;
  private final CompletableFuture<Void> created = new CompletableFuture<>();
  private final Proto response = new Proto();
  private long next;
  private final long end;
  private long answered;
  private final long first;

  CountedStream(
      Connection connection,
      NumberedKeys keys,
      WatchPlan plan,
      EventCount events,
      long first,
      long end) {
    this.connection = connection;
    this.keys = keys;
    this.plan = plan;
    this.events = events;
    this.first = first;
    this.next = first;
    this.end = end;
  }

  /** Completes when all watchers exist; fails if the stream breaks. */
  CompletableFuture<Void> created() {
    return created;
  }

  void start() {
    connection.open(this, PATH);
    createMore();
    connection.flush();
  }

  private void createMore() {
    while (next < end && next - first - answered < MAX_UNANSWERED) {
      WatchCreateRequest.Builder create =
          WatchCreateRequest.newBuilder().setStartRevision(plan.since());
      if (plan.singleKey()) {
        create.setKey(ByteString.copyFrom(keys.key(next)));
      } else {
        byte[] after = keys.prefix().clone();
        after[after.length - 1]++;
        create.setKey(ByteString.copyFrom(keys.prefix())).setRangeEnd(ByteString.copyFrom(after));
      }
      WatchRequest request = WatchRequest.newBuilder().setCreateRequest(create).build();
      connection.send(this, request.toByteArray(), false);
      next++;
    }
    if (answered == end - first) {
      created.complete(null);
    }
  }

  @Override
  protected void onMessage(ByteBuf in, int offset, int length) {
    response.enter(in, offset, length);
    for (int field = response.next(); field != 0; field = response.next()) {
      switch (field) {
        case HEADER_CREATED -> {
          answered++;
          createMore();
        }
        case HEADER_CANCELED -> onClose(new Status(1, "a watcher was canceled"));
        case EVENTS -> {
          boolean put = response.inside(KV) && response.inside(VALUE);
          events.event(put ? response.firstBytes() : 0, connection.arrivedNanos());
        }
        default -> {
          // The load generator does not check revisions and IDs; the checkers in jepsen-tests do.
        }
      }
    }
  }

  @Override
  protected void onClose(Status status) {
    IllegalStateException reason = new IllegalStateException("watch stream: " + status);
    created.completeExceptionally(reason);
    events.broken(reason);
  }
}
