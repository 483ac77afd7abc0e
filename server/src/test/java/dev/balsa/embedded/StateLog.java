package dev.balsa.embedded;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Collects what a listener of {@link EmbeddedBalsa#onStateChange} receives. */
final class StateLog {

  private final BlockingQueue<StateChange> changes = new LinkedBlockingQueue<>();

  StateLog(EmbeddedBalsa balsa) {
    balsa.onStateChange(changes::add);
  }

  /** Waits for the next change, limited by the timeout of the test. */
  StateChange next() throws InterruptedException {
    return changes.take();
  }

  /** Skips all changes before the next one to this state. */
  StateChange await(EmbeddedState state) throws InterruptedException {
    StateChange change = next();
    while (change.state() != state) {
      change = next();
    }
    return change;
  }
}
