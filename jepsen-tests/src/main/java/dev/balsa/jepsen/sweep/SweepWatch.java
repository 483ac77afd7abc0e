package dev.balsa.jepsen.sweep;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A watch of all keys that is never resumed. Each revision of a scenario changes one key, so the
 * events must have consecutive revisions. Thread-safe.
 */
final class SweepWatch implements StreamObserver<WatchResponse>, AutoCloseable {

  private static final long FIRST_REVISION = 2;

  private final ManagedChannel channel;
  private final Consumer<String> errors;

  private volatile long next = FIRST_REVISION;
  private volatile boolean ended;
  private volatile String contradiction;

  SweepWatch(ManagedChannel channel, Consumer<String> errors) {
    this.channel = channel;
    this.errors = errors;
    ByteString all = ByteString.copyFrom(new byte[1]);
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(all)
            .setRangeEnd(all)
            .setStartRevision(FIRST_REVISION)
            .setPrevKv(true);
    WatchGrpc.newStub(channel)
        .watch(this)
        .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
  }

  boolean hasEndedOrReached(long revision) {
    return ended || next > revision;
  }

  Optional<String> contradiction() {
    return Optional.ofNullable(contradiction);
  }

  @Override
  public void onNext(WatchResponse response) {
    for (Event event : response.getEventsList()) {
      long revision = event.getKv().getModRevision();
      if (revision != next) {
        contradiction = "a watch got revision " + revision + " instead of " + next;
      } else if (event.getKv().getVersion() != 1 && !event.hasPrevKv()) {
        contradiction = "a watch got revision " + revision + " without the previous value";
      }
      next = revision + 1;
    }
    if (response.getCanceled()) {
      end(response.getCancelReason());
    }
  }

  @Override
  public void onError(Throwable error) {
    end(error.getMessage());
  }

  @Override
  public void onCompleted() {
    end("the member has ended the stream");
  }

  private void end(String reason) {
    if (!ended) {
      errors.accept("watch: " + reason);
      ended = true;
    }
  }

  @Override
  public void close() {
    ended = true;
    channel.shutdownNow();
  }
}
