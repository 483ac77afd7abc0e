package dev.balsa.client.engine.connection;

/** Requests or streams that may be waiting for answers. The timer visits them at each tick. */
public interface WaitingWork {

  /** Tells the connections what waits on them, before they are judged. */
  void reportWaits();

  /** Sends again what the {@link FailoverPolicy} repeats. Called if a connection is healthy. */
  void failOver();

  /** Lets the work that waits for a connection try again. */
  void recheck();

  /** Starts over after the death of an event loop, whose streams never report their end. */
  default void recover(Throwable cause) {}
}
