package dev.balsa.jepsen.requests;

import dev.balsa.jepsen.requests.Connection.Protocol;
import dev.balsa.jepsen.requests.Connection.User;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import java.util.List;

/** How a call reaches the cluster. */
record Route(Connection member, Protocol protocol, User user, int variant) {

  static Route plain(Connection member) {
    return new Route(member, Protocol.GRPC, User.ROOT, 0);
  }

  Route as(User other) {
    return new Route(member, protocol, other, variant);
  }

  Route at(Connection other) {
    return new Route(other, protocol, user, variant);
  }

  Exchange open(Call call) throws InterruptedException {
    return member.open(call, protocol, user, variant);
  }

  /** Sends a call once. */
  Answer send(Call call) throws InterruptedException {
    Answer answer;
    try {
      answer = open(call).finish();
    } catch (Unanswered login) {
      answer = new Answer(Status.UNAVAILABLE.withDescription(login.getMessage()), List.of());
    }
    if (answer.is(EtcdError.INVALID_AUTH_TOKEN)) {
      member.forgetTokens();
    }
    return answer;
  }

  /** Sends a call that may be repeated, until it has a final answer. */
  Answer ask(Call call) throws InterruptedException {
    Answer answer = send(call);
    while (answer.isTemporary()) {
      Session.pause();
      answer = send(call);
    }
    return answer;
  }

  @Override
  public String toString() {
    return protocol + " as " + user + " at " + member.url();
  }
}
