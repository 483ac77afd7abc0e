package dev.balsa.server.api.calls;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;

/** A call handler that logs calls which the transport refuses without starting them. */
public interface RefusalListener {

  /** A call was refused, for example because its request is too large. */
  void refused(Metadata headers, Attributes connection, Status status);
}
