package dev.balsa.client;

import java.time.Duration;

/** A put under a lease of its own, which is not kept alive. */
final class ExpiringPut {

  private ExpiringPut() {}

  static Reply<PutResult> send(ClientRuntime calls, Kv kv, Put put, Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("the time to live must be positive: " + ttl);
    } else if (put.request().getLease() != 0 || put.request().getIgnoreLease()) {
      throw new IllegalArgumentException("a put cannot have both a lease and a time to live");
    }
    Reply<PutResult> stored = new Reply<>();
    Reply<Long> granting = Leases.grantUnattended(calls, ttl);
    stored.onCancel(() -> granting.cancel(true));
    var unused =
        granting
            .thenCompose(lease -> putUnder(lease, calls, kv, put))
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    stored.complete(result);
                  } else {
                    stored.completeExceptionally(Reply.reason(failure));
                  }
                });
    return stored;
  }

  private static Reply<PutResult> putUnder(long lease, ClientRuntime calls, Kv kv, Put put) {
    Reply<PutResult> putting = kv.put(put.withLease(lease));
    var unused =
        putting.whenComplete(
            (result, failure) -> {
              // Only after a refusal: otherwise the lease may hold the key, or cannot be reached.
              boolean refused =
                  failure instanceof InvalidRequestException
                      || failure instanceof NotAllowedException
                      || failure instanceof RetryLaterException;
              if (refused && !put.isIdempotent()) {
                var unusedRevoked = Leases.revoke(calls, lease);
              }
            });
    return putting;
  }
}
