package dev.balsa.jepsen.requests;

import com.google.protobuf.Message;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A call under way. Its responses are read only when they are asked for. */
interface Exchange extends AutoCloseable {

  /** Waits for the next response; empty at the end of the call. */
  Optional<Message> next() throws InterruptedException;

  /** How the call has ended. */
  Status status();

  /** Cancels the call. */
  @Override
  void close();

  /** Waits for the next response, which must come. */
  default <T extends Message> T next(Class<T> type) throws InterruptedException {
    Optional<Message> next = next();
    return next.isPresent() ? type.cast(next.get()) : new Answer(status(), List.of()).as(type);
  }

  /** Reads all responses. */
  default Answer finish() throws InterruptedException {
    List<Message> messages = new ArrayList<>();
    for (Optional<Message> next = next(); next.isPresent(); next = next()) {
      messages.add(next.get());
    }
    close();
    return new Answer(status(), messages);
  }
}
