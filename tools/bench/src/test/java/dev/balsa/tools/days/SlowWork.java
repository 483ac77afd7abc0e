package dev.balsa.tools.days;

import java.time.Duration;
import java.util.Locale;

/** What a client does again and again on a slow day. */
enum SlowWork {
  PUT,
  GET,
  /** Two clients ask for a lock at once, and both get it in turn. */
  LOCK,
  /** A lease from before the slowness is kept alive. */
  RENEWAL,
  /** A put, until its event has arrived. */
  WATCH,
  /** A new client logs in. */
  LOG_IN;

  /** The pause between two steps. A log-in costs the members much more CPU time than the rest. */
  Duration pause() {
    return Duration.ofMillis(this == LOG_IN ? 5_000 : 500);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
