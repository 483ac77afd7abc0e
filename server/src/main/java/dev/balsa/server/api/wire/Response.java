package dev.balsa.server.api.wire;

import dev.balsa.server.api.audit.AuditedRequest;

/** A message for a client: all of it in memory, or read while it is sent. */
public sealed interface Response extends AuditedRequest.Answer
    permits WireMessage, PiecewiseMessage {

  /** The memory that the message takes until its client has read it. */
  long memoryBytes();
}
