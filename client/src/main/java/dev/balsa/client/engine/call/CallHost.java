package dev.balsa.client.engine.call;

/** Receives what happens to calls outside the {@link DispatchCore}, on any thread. */
interface CallHost {

  /** A server has responded. */
  <A> void answered(Attempt<?, A> attempt);

  /** An attempt has ended with an error, or without a response. */
  void failed(Attempt<?, ?> attempt);

  /** A step of the call has thrown. May be repeated. */
  void aborted(Call<?, ?> call, Throwable thrown);

  /** The caller has given up. May be repeated. */
  void cancelled(Call<?, ?> call);
}
