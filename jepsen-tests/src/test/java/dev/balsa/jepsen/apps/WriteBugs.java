package dev.balsa.jepsen.apps;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.balsa.api.PutResponse;
import dev.balsa.api.WriteId;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Status;
import java.util.HashSet;
import java.util.Set;

/** Planted bugs that let the client's retry of a write take effect again, or falsify its result. */
final class WriteBugs {
  private WriteBugs() {}

  static Object withoutId(Object request) {
    Message message = (Message) request;
    return WriteId.in(message) == null
        ? request
        : message.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()).build();
  }

  /** The response to a put lacks the value that it has replaced. */
  static Plant previousForgotten() {
    return new Tampering() {
      @Override
      Object response(AppRun run, Object real) {
        return real instanceof PutResponse put ? put.toBuilder().clearPrevKv().build() : real;
      }
    };
  }

  /** Some requests leave a while after their call, so that later ones pass them. */
  static Plant writesSwapped() {
    return new Plant() {
      private int calls;

      @Override
      <Q, A> ClientCall<Q, A> call(AppRun run, ClientCall<Q, A> real) {
        return new SimpleForwardingClientCall<>(real) {
          @Override
          public void halfClose() {
            run.after(calls++ % 2 * 20L * AppRun.MILLI, real::halfClose);
          }
        };
      }
    };
  }

  /** Retries reach a server without the feature, which executes them. */
  static Plant retriesAtOlderServer() {
    Set<WriteId> seen = new HashSet<>();
    return new Tampering() {
      @Override
      Object request(Object real) {
        return seen.add(WriteId.in((Message) real)) ? real : withoutId(real);
      }
    };
  }

  /**
   * A restored cluster has no records of the earlier writes, but accepts their tickets. Responses
   * get lost until then, so that there are retries.
   */
  static Plant restoreWithoutRecords() {
    return new Tampering() {
      private AppRun run;

      @Override
      Object response(AppRun current, Object real) {
        run = current;
        return real;
      }

      @Override
      Status status(Object response, Status real) {
        return response instanceof PutResponse && run.nemesis.restoredNanos() < 0
            ? Status.UNAVAILABLE
            : real;
      }

      @Override
      Object request(Object real) {
        WriteId id = WriteId.in((Message) real);
        return id == null || run.nemesis.restoredNanos() < 0
            ? real
            : new WriteId(id.epoch(), id.position(), ~id.slot(), id.sequence())
                .addTo((Message) real);
      }
    };
  }
}
