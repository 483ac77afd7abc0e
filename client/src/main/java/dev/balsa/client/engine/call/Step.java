package dev.balsa.client.engine.call;

import dev.balsa.client.engine.failure.Failure;
import java.util.ArrayList;
import java.util.List;

/**
 * The handling of one event: what the {@link DispatchCore} has to know about the moment, and the
 * effects that it gives. It belongs to the thread that has the event.
 */
final class Step {

  final long nowNanos;

  /** Why no request can succeed any more; null unless the embedded member is down for good. */
  final Failure outage;

  /** Whether this step has the {@link SendingTurn}, until its attempts have been started. */
  boolean hasTurn;

  /** Whether a call waits, so that the next tick has to look at it. */
  boolean needsTick;

  private List<Effect> effects = List.of();

  Step(long nowNanos, Failure outage) {
    this.nowNanos = nowNanos;
    this.outage = outage;
  }

  /** Precedes the change of state that relies on the effect, because it can run out of memory. */
  void add(Effect effect) {
    if (effects.isEmpty()) {
      effects = new ArrayList<>(2);
    }
    effects.add(effect);
  }

  List<Effect> effects() {
    return effects;
  }
}
