package dev.balsa.jepsen.requests;

import com.google.protobuf.Message;
import dev.balsa.jepsen.live.client.AllowedErrors;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A call over gRPC. */
final class GrpcExchange implements Exchange {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final ClientCall<Message, Message> call;
  private final BlockingQueue<Optional<Message>> received = new LinkedBlockingQueue<>();
  private volatile Status status;

  /**
   * @param token empty for none
   */
  GrpcExchange(Channel channel, Call request, String token) {
    Digesting marshaller = new Digesting(request.emptyResponse());
    call =
        channel.newCall(
            request.method().toBuilder(marshaller, marshaller).build(), CallOptions.DEFAULT);
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(TOKEN, token);
    }
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message message) {
            received.add(Optional.of(message));
          }

          @Override
          public void onClose(Status end, Metadata trailers) {
            status = AllowedErrors.ofConnection(end);
            received.add(Optional.empty());
          }
        },
        headers);
    send(request.request());
    if (request.method().getType().clientSendsOneMessage()) {
      call.halfClose();
    }
  }

  void send(Message request) {
    call.sendMessage(request);
  }

  @Override
  public Optional<Message> next() throws InterruptedException {
    call.request(1);
    return received.take();
  }

  @Override
  public Status status() {
    return status;
  }

  @Override
  public void close() {
    call.cancel("no longer needed", null);
  }

  private record Digesting(Message response) implements MethodDescriptor.Marshaller<Message> {
    @Override
    public InputStream stream(Message request) {
      return request.toByteString().newInput();
    }

    @Override
    public Message parse(InputStream encoded) {
      try {
        return Values.parse(encoded, response);
      } catch (IOException e) {
        throw Status.INTERNAL.withDescription("malformed response: " + e).asRuntimeException();
      }
    }
  }
}
