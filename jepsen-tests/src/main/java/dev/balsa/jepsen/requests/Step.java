package dev.balsa.jepsen.requests;

import java.io.IOException;
import java.util.List;

/**
 * Something that a round does and checks.
 *
 * @param requests what it sends
 */
record Step(List<? extends Request> requests, Action action) {
  interface Action {
    /** Leaves the model equal to the store, also if it throws {@link Unanswered}. */
    void run(Session session) throws IOException, InterruptedException;
  }

  /** Sends requests that the model executes. */
  static Step checking(List<Call> calls) {
    return new Step(
        calls,
        session -> {
          Route route = session.route();
          for (Call call : calls) {
            session.check(route, call);
          }
        });
  }

  static Step checking(Call call) {
    return checking(List.of(call));
  }

  @Override
  public String toString() {
    return Messages.brief(requests);
  }
}
