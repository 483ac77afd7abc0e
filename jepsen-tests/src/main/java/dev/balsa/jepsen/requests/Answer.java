package dev.balsa.jepsen.requests;

import com.google.protobuf.Message;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RangeStreamResponse;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The messages of a call, with digests for their values, and how it ended. */
record Answer(Status status, List<Message> messages) {

  /** Errors outside the code UNAVAILABLE after which a client tries again. */
  private static final List<EtcdError> TEMPORARY =
      List.of(
          EtcdError.REQUEST_TOO_MANY_REQUESTS,
          EtcdError.PROPOSAL_DROPPED,
          EtcdError.NOT_PRIMARY_LESSOR,
          EtcdError.TIMEOUT_LEADER_TRANSFER,
          EtcdError.INVALID_AUTH_TOKEN,
          EtcdError.AUTH_OLD_REVISION);

  boolean is(EtcdError error) {
    return error.text().equals(status.getDescription());
  }

  /** Whether a fault or a busy machine explains it; the request may have taken effect. */
  boolean isTemporary() {
    return status.getCode() == Status.Code.UNAVAILABLE || TEMPORARY.stream().anyMatch(this::is);
  }

  /** The response of a call that must have succeeded; the parts of a streamed range as one. */
  Message message() {
    if (isTemporary()) {
      throw new Unanswered(toString());
    }
    Violation.require(status.isOk() && !messages.isEmpty(), "unexpected answer: %s", this);
    if (messages.get(0) instanceof RangeStreamResponse) {
      RangeResponse.Builder all = RangeResponse.newBuilder();
      messages.forEach(part -> all.mergeFrom(((RangeStreamResponse) part).getRangeResponse()));
      return all.build();
    }
    return messages.get(0);
  }

  <T extends Message> T as(Class<T> type) {
    return type.cast(message());
  }

  /** Throws unless the call has succeeded or ended with one of these errors. */
  void requireOkOr(EtcdError... errors) {
    if (Stream.of(errors).noneMatch(this::is)) {
      Message unused = message();
    }
  }

  void requireRefusal(EtcdError... errors) {
    if (isTemporary()) {
      throw new Unanswered(toString());
    }
    Violation.require(
        Stream.of(errors).anyMatch(this::is), "expected %s, got %s", List.of(errors), this);
  }

  void requireEqual(Answer expected) {
    if (expected.status().isOk()) {
      Messages.requireEqual("response", expected.message(), message());
    } else {
      Violation.require(
          status.getCode() == expected.status().getCode()
              && Objects.equals(status.getDescription(), expected.status().getDescription()),
          "expected %s, got %s",
          expected,
          this);
    }
  }

  @Override
  public String toString() {
    return status.isOk()
        ? Messages.brief(messages)
        : status.getCode() + ": " + status.getDescription();
  }
}
