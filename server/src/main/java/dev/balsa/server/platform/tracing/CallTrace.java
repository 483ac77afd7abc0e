package dev.balsa.server.platform.tracing;

import io.grpc.Status;

/** The trace of one call. May be used by several threads, one after the other. */
public interface CallTrace {

  /**
   * Records that the call has reached a stage.
   *
   * @param stage its name, such as {@code committed}
   * @param sinceStartNanos time since the call began
   */
  void reached(String stage, long sinceStartNanos);

  /**
   * Ends the trace; later events are ignored.
   *
   * @param sinceStartNanos duration of the call
   */
  void ended(Status.Code code, long sinceStartNanos);
}
