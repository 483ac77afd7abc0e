package dev.balsa.client;

/** Thrown when the requested revision has been compacted. */
public sealed class CompactedException extends InvalidRequestException
    permits ClusterRestoredException {

  private static final long serialVersionUID = 1L;

  private final long compactRevision;

  CompactedException(String message, long compactRevision, Throwable cause) {
    super(message, cause);
    this.compactRevision = compactRevision;
  }

  /**
   * Returns the oldest revision that can still be read; 0 if the server did not report it (it does
   * so for watches, but not for reads).
   */
  public long compactRevision() {
    return compactRevision;
  }

  @Override
  BalsaException copy() {
    return new CompactedException(getMessage(), compactRevision, reason());
  }
}
