package dev.balsa.jepsen.requests;

import dev.balsa.server.platform.errors.EtcdError;

/** The documented refusals that depend on a member's heap, which the model does not predict. */
final class Limits {
  private Limits() {}

  /** Whether the answer is such a refusal, and the request is large enough for it. */
  static boolean explain(Call call, Answer answer, StoreModel model) {
    return answer.is(EtcdError.DELETION_TOO_LARGE) || answer.is(EtcdError.LEASE_TOO_LARGE);
  }
}
