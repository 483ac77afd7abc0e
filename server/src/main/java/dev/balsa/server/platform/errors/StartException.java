package dev.balsa.server.platform.errors;

import java.io.IOException;

/**
 * A member cannot start, for a reason that its operator can fix; the message is one line and says
 * what to do.
 */
public final class StartException extends IOException {

  private static final long serialVersionUID = 1L;

  /** What callers distinguish. */
  public enum Kind {
    /** The start timeout of an embedded member has passed. */
    TIMED_OUT,
    /** The member's data are damaged, and the message says how to rebuild it. */
    NEEDS_REBUILD,
    OTHER
  }

  private final Kind kind;

  public StartException(String message) {
    super(message);
    kind = Kind.OTHER;
  }

  public StartException(String message, Throwable cause) {
    this(message, Kind.OTHER, cause);
  }

  public StartException(String message, Kind kind, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /** Whether a failure, or one of its causes, is of this kind. */
  public static boolean isIn(Throwable failure, Kind kind) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof StartException start && start.kind == kind) {
        return true;
      }
    }
    return false;
  }
}
