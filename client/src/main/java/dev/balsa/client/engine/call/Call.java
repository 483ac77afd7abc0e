package dev.balsa.client.engine.call;

import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.FailoverClock;
import dev.balsa.client.engine.connection.FailoverPolicy;
import dev.balsa.client.engine.connection.RouteCheck;
import dev.balsa.client.engine.failure.Failure;
import io.grpc.Context;

/**
 * A request and what has happened to it. Only the {@link DispatchCore} changes it. Until it ends,
 * it is either in the queue or has an attempt under way.
 *
 * @param <Q> the type of the request message
 * @param <A> the type of the response message
 */
final class Call<Q, A> extends Entry implements Cancellable {

  final Request<Q, A> request;
  final ResponseListener<A> listener;
  final CallHost host;

  /** For all attempts, on whichever thread. It has the caller's values, but is never cancelled. */
  final Context context;

  /** Null unless this is a write that can take effect exactly once. */
  final WriteIdentity identity;

  final CallAttempts attempts = new CallAttempts();

  boolean ended;

  /** Whether it was found without a token when it was last checked. */
  boolean awaitsLogin;

  /** Whether its attempts were cancelled because its time is over. */
  boolean expired;

  /** The end of the pause before a retry, or of the wait for attempts that have expired. */
  long wakeNanos;

  /** When a copy was last sent, on the {@link FailoverClock}. */
  long copiedAt = FailoverPolicy.NEVER;

  // The last attempt that has failed; both null if none has.
  Connection failedOn;
  Failure failure;

  /** Whether the client has closed a silent connection under one of the attempts. */
  boolean metSilence;

  /** Whether a member has refused the token of the last attempt that has failed. */
  boolean tokenRefused;

  int failures;
  int logins;

  /** Null until a proxy has had no route. */
  RouteCheck routes;

  /** Null unless later writes may have to wait for this one. */
  WriteOrder.Run run;

  boolean runsWithId;

  /** How many writes had their first attempt before this one; the maximum until it has had one. */
  long place = Long.MAX_VALUE;

  /** Whether it waits in its old place in the queue, because its token was refused. */
  boolean returned;

  /**
   * @param identity null if the request cannot have a write ID
   */
  Call(
      Request<Q, A> request,
      ResponseListener<A> listener,
      Context context,
      WriteIdentity identity,
      CallHost host) {
    super(request.limited(), request.bytes(), request.bytes());
    this.request = request;
    this.listener = listener;
    this.context = context;
    this.identity = identity;
    this.host = host;
  }

  long endNanos() {
    return sinceNanos + request.timeout().toNanos();
  }

  /**
   * Whether this write is new or has returned, so that later ones wait. Other retries hold back
   * none.
   */
  boolean isUnsentWrite() {
    return request.isOrderedWrite() && (returned || !attempts.hasBegun());
  }

  /** Whether this is a write of which an earlier or concurrent attempt may have been executed. */
  boolean mayHaveHadEffect() {
    return !request.isRead() && attempts.mayHaveHadEffect();
  }

  @Override
  public void cancel() {
    host.cancelled(this);
  }
}
