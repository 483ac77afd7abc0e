package dev.balsa.jepsen.requests;

import com.google.protobuf.Message;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.server.platform.errors.EtcdError;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The documented refusals that depend on a member's heap, which the model does not predict. */
final class Limits {
  /** After this time, a member may end a response that its client does not read. */
  static final Duration STALL = Duration.ofSeconds(30);

  /** A member with the smallest heap must admit deletes that take this much of it. */
  private static final long MIN_DELETION_BYTES = 2 << 20;

  private Limits() {}

  /** Whether the answer is such a refusal, and the request is large enough for it. */
  static boolean explain(Call call, Answer answer, StoreModel model) {
    return (answer.is(EtcdError.DELETION_TOO_LARGE) || answer.is(EtcdError.KEPT_VALUES_TOO_LARGE))
        && deletionBytes(call.request(), model) > MIN_DELETION_BYTES;
  }

  /** The heap that the deletes of a request take, according to the manual, and its kept values. */
  private static long deletionBytes(Message request, StoreModel model) {
    if (request instanceof DeleteRangeRequest delete) {
      return model.read(new Span(delete.getKey(), delete.getRangeEnd())).stream()
          .mapToLong(kv -> 256 + 5L * kv.getKey().size())
          .sum();
    } else if (request instanceof PutRequest put && put.getIgnoreValue()) {
      return model.get(put.getKey()).map(kv -> Values.sizeOf(kv.getValue())).orElse(0);
    }
    return request.getAllFields().values().stream()
        .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
        .mapToLong(value -> value instanceof Message part ? deletionBytes(part, model) : 0)
        .sum();
  }
}
