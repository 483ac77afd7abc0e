package dev.balsa.client.engine.call;

/** A request that its caller can give up. */
public interface Cancellable {

  /** Prevents further attempts and cancels those under way. A write may still take effect. */
  void cancel();
}
