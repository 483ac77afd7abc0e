package dev.balsa.jepsen.history;

/**
 * A watch that a client created.
 *
 * @param watch number of the watch, unique in the history
 * @param member the member that was asked
 * @param requested time on the clock of the history, nanoseconds
 * @param startRevision 0 for the current one
 * @param noPut whether the server filters puts out
 * @param noDelete whether the server filters deletions out
 * @param fragment whether the server may split a revision over several messages
 * @param resumes number of the watch that this one resumes, on the same or another member; -1 for
 *     none. It must start right after the last revision that the other one received
 */
public record WatchStart(
    int watch,
    int client,
    String member,
    long requested,
    String key,
    String end,
    long startRevision,
    boolean prevKv,
    boolean noPut,
    boolean noDelete,
    boolean fragment,
    int resumes) {

  /** The text form in a history file. */
  @Override
  public String toString() {
    return "watch " + HistoryRecordCodec.text(this, HistoryRecordCodec::watch);
  }
}
