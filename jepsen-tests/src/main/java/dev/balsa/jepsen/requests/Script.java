package dev.balsa.jepsen.requests;

import com.google.protobuf.Message;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Builds a step from calls by root that leave the keys alone, and the checks of their answers. */
final class Script {
  private final List<Call> calls = new ArrayList<>();
  private final List<Consumer<Answer>> checks = new ArrayList<>();
  private final List<Call> cleanUps = new ArrayList<>();

  Script check(Call call, Consumer<Answer> check) {
    calls.add(call);
    checks.add(check);
    return this;
  }

  /** The call succeeds, or ends with one of the errors. */
  Script send(Call call, EtcdError... errors) {
    return check(call, answer -> answer.requireOkOr(errors));
  }

  Script expect(Call call, Message.Builder response) {
    return check(
        call, answer -> Messages.requireEqual(call.toString(), response.build(), answer.message()));
  }

  Script refuse(Call call, EtcdError... errors) {
    return check(call, answer -> answer.requireRefusal(errors));
  }

  /** A call that may be repeated, and is sent at the end, also after an unanswered one. */
  Script atEnd(Call call) {
    cleanUps.add(call);
    return this;
  }

  Step step() {
    return new Step(Stream.concat(calls.stream(), cleanUps.stream()).toList(), this::run);
  }

  private void run(Session session) throws InterruptedException {
    Route route = session.rootRoute();
    try {
      for (int i = 0; i < calls.size(); i++) {
        checks.get(i).accept(route.send(calls.get(i)));
      }
    } finally {
      for (Call call : cleanUps) {
        route.ask(call).requireOkOr();
      }
    }
  }
}
