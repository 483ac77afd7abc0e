package dev.balsa.programs.cluster;

/**
 * The traffic from one member to another, regardless of which one opened the connection.
 * Thread-safe: proxy threads wait on it while a nemesis changes it.
 */
final class Link {
  enum Mode {
    OPEN,
    /** Traffic stops without an error; pending bytes arrive when the link is open again. */
    HELD,
    /** Connections break, and new ones fail immediately. */
    CUT
  }

  private Mode mode = Mode.OPEN;
  private int delayMillis;

  synchronized void set(Mode next, int delayMillisNow) {
    mode = next;
    delayMillis = delayMillisNow;
    notifyAll();
  }

  synchronized Mode mode() {
    return mode;
  }

  /** Waits while the link is held; returns the delay for the bytes that were read. */
  synchronized int awaitFlow() throws InterruptedException {
    while (mode == Mode.HELD) {
      wait();
    }
    return delayMillis;
  }
}
