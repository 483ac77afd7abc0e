package dev.balsa.server.api.calls;

import dev.balsa.server.platform.logging.Log;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * Ends a call whose response cannot be sent, for example because the executor of a client in this
 * JVM is shut down. The exception must not reach the calling thread, which may be the apply thread
 * or the thread that runs consensus.
 */
final class CallAbort {

  private CallAbort() {}

  /** Closes the call, unless its transport has done so. */
  static void abort(ServerCall<?, ?> call, Throwable thrown) {
    Log log = Log.of(CallAbort.class); // a class whose initialization meets a full heap is lost
    log.warn("failed to send to client; call aborted", thrown);
    Status status = Status.INTERNAL.withDescription("failed to write response: " + thrown);
    try {
      call.close(status, new Metadata());
    } catch (RuntimeException closed) {
      log.debug("failed to close an aborted call", closed);
    }
  }
}
