package dev.balsa.server.api.transport;

import dev.balsa.api.KVGrpc;
import dev.balsa.server.api.wire.PieceSink;
import dev.balsa.server.api.wire.WireMessage;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayDeque;
import java.util.List;

/**
 * A unary call that {@link GrpcFastPath} has left to grpc-java, such as a large transaction.
 * grpc-java sends only whole messages, so pieces bypass it, between its headers and its trailers.
 *
 * @param <Q> the type of the request
 * @param <A> the type of the response
 */
final class GrpcJavaCall<Q, A> extends SimpleForwardingServerCall<Q, A> implements PieceSink {

  /**
   * The stream whose headers grpc-java is reading. It starts the call meanwhile, but does not tell
   * the handler which stream the call has. For the event loop of one connection.
   */
  static final class Handover {
    static final Attributes.Key<Handover> ATTRIBUTE = Attributes.Key.create("dev.balsa.handover");

    /** Null between two streams. */
    PieceWriter current;
  }

  private final PieceWriter writer;
  private volatile boolean hasPieces;

  /** Steps that wait until grpc-java has written the headers. For the event loop. */
  private final ArrayDeque<Runnable> steps = new ArrayDeque<>(0);

  private GrpcJavaCall(ServerCall<Q, A> call, PieceWriter writer) {
    super(call);
    this.writer = writer;
  }

  /** A service as grpc-java serves it. Only the KV service has unary responses of any size. */
  static ServerServiceDefinition adapt(ServerServiceDefinition service) {
    if (!service.getServiceDescriptor().getName().equals(KVGrpc.SERVICE_NAME)) {
      return service;
    }
    ServerServiceDefinition.Builder adapted = ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME);
    service.getMethods().forEach(method -> adapted.addMethod(adapt(method)));
    return adapted.build();
  }

  /** grpc-java would not let a unary method end well without a message that it has seen. */
  private static <Q, A> ServerMethodDefinition<Q, A> adapt(ServerMethodDefinition<Q, A> method) {
    if (method.getMethodDescriptor().getType() != MethodType.UNARY) {
      return method;
    }
    return ServerMethodDefinition.create(
        method.getMethodDescriptor().toBuilder().setType(MethodType.SERVER_STREAMING).build(),
        (call, headers) -> {
          Handover handover = call.getAttributes().get(Handover.ATTRIBUTE);
          PieceWriter writer = handover == null ? null : handover.current;
          return method
              .getServerCallHandler()
              .startCall(writer == null ? call : new GrpcJavaCall<>(call, writer), headers);
        });
  }

  @Override
  public void sendPiece(WireMessage piece, long offset, long size, Runnable sent) {
    hasPieces = true;
    List<ByteBuf> chunks = writer.pack(piece, offset, size);
    afterHeaders(chunks, () -> writer.write(chunks, true, sent));
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (hasPieces) {
      afterHeaders(List.of(), () -> super.close(status, trailers));
    } else {
      super.close(status, trailers);
    }
  }

  @Override
  public void reset() {
    writer.reset();
  }

  private void afterHeaders(List<ByteBuf> chunks, Runnable step) {
    writer
        .responses()
        .execute(
            chunks,
            () -> {
              steps.add(step);
              if (steps.size() == 1) {
                runSteps();
              }
            });
  }

  /** The headers are in a queue of grpc-java, which another task of the event loop empties. */
  private void runSteps() {
    Http2Stream stream = writer.stream();
    if (!stream.isHeadersSent()
        && FastResponseWriter.isOpen(stream)
        && writer.responses().execute(List.of(), this::runSteps)) {
      return;
    }
    while (!steps.isEmpty()) {
      steps.remove().run();
    }
  }
}
