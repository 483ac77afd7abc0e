package dev.balsa.jepsen.sim;

import java.util.Locale;

/** The kinds of events in the simulation; the fourth column of a trace. */
enum Kind {
  /** A turn of the consensus agent. */
  NODE,
  /** A turn of the log-writing agent. */
  WAL,
  /** A turn of the apply agent. */
  APPLY,
  /** A background task. */
  TASK,
  /** A message between members arrives. */
  MESSAGE,
  /** A message between members is lost. */
  LOST,
  /** A client sends a request, receives an answer, or times out. */
  CLIENT,
  /** A message to a watching client. */
  WATCH,
  /** A fault starts or ends. */
  FAULT,
  /** A member starts, stops or refuses to start. */
  MEMBER,
  /** A line in the log of a member of a self-managing cluster. */
  LOG,
  /** A member's role, term or indexes changed. */
  STATE;

  String column() {
    return name().toLowerCase(Locale.ROOT);
  }
}
