package dev.balsa.server.api.calls;

/** A server call from a client in this JVM, whose request need not be parsed again. */
public interface ParsedRequest {

  /** The message that the request's bytes encode; null if it was not kept. */
  Object parsedRequest();
}
