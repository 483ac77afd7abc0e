package dev.balsa.jepsen.sweep;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** How a point fails, and for how long. */
record Failure(Cause cause, Span span) {

  /** The name of an allocation among the calls. */
  static final String ALLOCATION = "new";

  private static final Set<String> READING = Set.of("open", "stat", "size", "list", "read");

  /** An error, with the calls that Linux can answer with it. */
  enum Cause {
    EIO(
        5,
        "input/output error",
        "open create stat size list read write allocate truncate sync close lock chmod mkdir rename"
            + " link delete"),
    ENOSPC(28, "no space left on device", "create write allocate sync mkdir rename link"),
    EMFILE(24, "too many open files", "open create"),
    EACCES(13, "permission denied", "open create stat mkdir rename link delete"),
    OOM(0, "heap space", ALLOCATION);

    final int errno;

    /** The words that a message must contain, in lower case. */
    final String words;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<String> calls;

    Cause(int errno, String words, String calls) {
      this.errno = errno;
      this.words = words;
      this.calls = Set.of(calls.split(" "));
    }

    boolean affects(String call) {
      return calls.contains(call);
    }
  }

  /** What fails after the point has failed. */
  enum Span {
    /** Nothing else. */
    ONCE,
    /** All reads of the same file, as with an unreadable sector. */
    SECTOR,
    /** Every call that the cause affects. */
    LASTING
  }

  /** Returns all ways in which a call can fail. */
  static List<Failure> of(String call) {
    List<Failure> all = new ArrayList<>();
    for (Cause cause : Cause.values()) {
      if (cause.affects(call)) {
        all.add(new Failure(cause, Span.ONCE));
        all.add(new Failure(cause, Span.LASTING));
      }
    }
    if (call.equals("read")) {
      all.add(new Failure(Cause.EIO, Span.SECTOR));
    }
    return all;
  }

  /**
   * Whether data cannot be read if this call fails in this way, which a member takes for damage.
   */
  boolean isDamageAt(String call) {
    return cause == Cause.EIO && (span == Span.LASTING || READING.contains(call));
  }

  static Failure parse(String text) {
    String[] parts = text.toUpperCase(Locale.ROOT).split("-", 2);
    return new Failure(Cause.valueOf(parts[0]), Span.valueOf(parts[1]));
  }

  @Override
  public String toString() {
    return cause + "-" + span.name().toLowerCase(Locale.ROOT);
  }
}
