package dev.balsa.server.api.wire;

import dev.balsa.mvcc.MvccException;
import io.grpc.Status;
import java.util.function.Supplier;

/** Reads of a revision that was readable when its response began. */
final class PinnedReads {

  private PinnedReads() {}

  /**
   * Reports the loss of the revision as UNAVAILABLE, because "compacted" is final for clients. They
   * then repeat a read or resume all watchers of a stream, and only a request for that very
   * revision fails.
   */
  static <T> T repeatable(Supplier<T> read) {
    try {
      return read.get();
    } catch (MvccException e) {
      throw e.kind() == MvccException.Kind.COMPACTED
          ? Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException()
          : e;
    }
  }
}
