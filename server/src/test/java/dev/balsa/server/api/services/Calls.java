package dev.balsa.server.api.services;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.function.Executable;

/** Helpers for tests of calls. */
public final class Calls {

  /**
   * Errors that clients get while leadership or a connection changes, or while members are not
   * healthy yet.
   */
  private static final Set<String> PASSING =
      Set.of(
          EtcdError.UNHEALTHY.text(),
          EtcdError.LEARNER_NOT_READY.text(),
          EtcdError.NOT_SUPPORTED_FOR_LEARNER.text());

  private Calls() {}

  /** Retries a call while it fails with a temporary error. */
  public static <T> T withRetries(Supplier<T> call) {
    return Eventually.succeeds(
        StatusRuntimeException.class,
        () -> {
          try {
            return call.get();
          } catch (StatusRuntimeException e) {
            boolean passes =
                e.getStatus().getCode() == Status.Code.UNAVAILABLE
                    || PASSING.contains(e.getStatus().getDescription());
            assertTrue(passes, () -> "refused: " + e.getStatus());
            throw e;
          }
        });
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  public static PutRequest.Builder putOf(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  /** A random put. */
  public static PutRequest randomPut(Random random) {
    byte[] key = new byte[random.nextInt(20)];
    byte[] value = new byte[random.nextInt(200)];
    random.nextBytes(key);
    random.nextBytes(value);
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFrom(key))
        .setValue(ByteString.copyFrom(value))
        .setLease(random.nextInt(3) == 0 ? random.nextLong() : 0)
        .setPrevKv(random.nextBoolean())
        .setIgnoreValue(random.nextBoolean())
        .setIgnoreLease(random.nextBoolean())
        .build();
  }

  public static RangeRequest.Builder rangeOf(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key));
  }

  public static RangeRequest.Builder allKeys() {
    return RangeRequest.newBuilder().setKey(TestUsers.OPEN).setRangeEnd(TestUsers.OPEN);
  }

  /** Expects a call to fail with one of etcd's errors, with its code and text. */
  public static void fails(EtcdError expected, Executable call) {
    fails(expected.code(), expected.text(), call);
  }

  /** Expects a call to fail with this code and text. */
  public static void fails(Status.Code code, String text, Executable call) {
    Status failure = failureOf(call);
    assertEquals(text, failure.getDescription());
    assertEquals(code, failure.getCode());
  }

  /** The status of a call that must fail. */
  public static Status failureOf(Executable call) {
    return assertThrows(StatusRuntimeException.class, call).getStatus();
  }
}
