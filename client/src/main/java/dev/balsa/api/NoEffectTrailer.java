package dev.balsa.api;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.OptionalLong;

/**
 * The trailer with which a member of Balsa says that it has not executed a write that exceeds the
 * quota. etcd sends the same status also for writes that it has executed. Its value is the member's
 * quota in bytes, or {@code true} from older releases. For Balsa's own use.
 */
public final class NoEffectTrailer {

  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("balsa-no-effect", Metadata.ASCII_STRING_MARSHALLER);

  private NoEffectTrailer() {}

  /** Returns the trailers with which a member of Balsa ends a unary call. */
  public static Metadata trailersFor(Status status, long quotaBytes) {
    Metadata trailers = new Metadata();
    if (ServerError.NO_SPACE.is(status)) {
      trailers.put(KEY, String.valueOf(quotaBytes));
    }
    return trailers;
  }

  /** Returns the quota of the member that has refused a write; empty if it names none. */
  public static OptionalLong quotaBytes(Metadata trailers) {
    String value = trailers.get(KEY);
    return value != null && value.matches("[1-9][0-9]{0,17}")
        ? OptionalLong.of(Long.parseLong(value))
        : OptionalLong.empty();
  }

  /** Whether a call was refused for lack of space, and may have been executed nevertheless. */
  public static boolean isMissing(Status status, Metadata trailers) {
    return ServerError.NO_SPACE.is(status) && !trailers.containsKey(KEY);
  }
}
