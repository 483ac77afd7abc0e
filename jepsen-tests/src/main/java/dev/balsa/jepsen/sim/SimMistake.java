package dev.balsa.jepsen.sim;

import java.util.Locale;

/** The mistakes of a simulated operator. */
enum SimMistake {
  SECOND_PROCESS,
  CHANGED_FLAGS,
  /** At the end of the run, see {@link LastCopy}. */
  LAST_COPY;

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
