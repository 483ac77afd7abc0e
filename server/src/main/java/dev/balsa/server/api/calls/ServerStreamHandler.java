package dev.balsa.server.api.calls;

import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.util.function.Consumer;

/** Handles server-streaming methods: one request, a stream of responses. */
public record ServerStreamHandler(Answerer answerer) implements StreamHandler.Method {

  /** The implementation of one method. */
  @FunctionalInterface
  public interface Answerer {

    /**
     * Starts answering and returns without blocking.
     *
     * @param onReady accepts the action to run each time that the client can take more
     * @throws IOException if the request cannot be parsed
     */
    void answer(byte[] request, StreamCall call, Consumer<Runnable> onReady) throws IOException;
  }

  @Override
  public ServerCall.Listener<byte[]> open(StreamCall call) {
    // A second message is a client error, which is only seen if it is requested.
    call.request(2);
    return new Listener(answerer, call);
  }

  private static final class Listener extends ServerCall.Listener<byte[]> {

    private final Answerer answerer;
    private final StreamCall call;
    private byte[] message;

    /** Used by transport threads and replica threads. */
    private volatile Runnable onReady = () -> {};

    Listener(Answerer answerer, StreamCall call) {
      this.answerer = answerer;
      this.call = call;
    }

    @Override
    public void onMessage(byte[] next) {
      if (!call.take(next)) {
        return;
      } else if (message != null) {
        call.end(Status.INTERNAL.withDescription("Too many requests"));
      }
      message = next;
    }

    @Override
    public void onHalfClose() {
      if (message == null) {
        call.end(Status.INTERNAL.withDescription("Half-closed without a request"));
        return;
      }
      try {
        answerer.answer(message, call, action -> onReady = action);
      } catch (IOException e) {
        call.end(StatusMapper.malformed(e));
      } catch (RuntimeException e) {
        call.end(StatusMapper.of(e));
      }
    }

    @Override
    public void onReady() {
      onReady.run();
    }

    @Override
    public void onCancel() {
      call.cancelled();
    }
  }
}
