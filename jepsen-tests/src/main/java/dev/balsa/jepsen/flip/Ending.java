package dev.balsa.jepsen.flip;

/** The result of a start on a directory with one changed byte. */
enum Ending {
  /** Everything is there, and a write succeeds. */
  SERVED(true, "serves what was put in"),
  /** Everything is there; the member reported that it rebuilt the index from the history. */
  INDEX_REBUILT(true, "serves what was put in, and rebuilt the key index"),
  /** The end of the log was truncated, and the member reported it. */
  END_CUT_OFF(true, "serves all but the last write, and told what it cut off"),
  REFUSED(true, "does not start, and says what is damaged"),
  REFUSED_AT_READ(true, "answers reads with an error"),
  UNCLEAR(false, "ends without a line that names file or directory"),
  /** The member served data that was never written. */
  WRONG(false, "SERVES SOMETHING ELSE"),
  /** The member neither served nor refused. */
  HUNG(false, "HANGS"),
  CRASHED(false, "TAKES THE JVM DOWN");

  final boolean isAllowed;
  final String description;

  Ending(boolean isAllowed, String description) {
    this.isAllowed = isAllowed;
    this.description = description;
  }

  /** Whether the member reports damage, and so must name the place. */
  boolean isReport() {
    return switch (this) {
      case INDEX_REBUILT, END_CUT_OFF, REFUSED, REFUSED_AT_READ -> true;
      case SERVED, UNCLEAR, WRONG, HUNG, CRASHED -> false;
    };
  }
}
