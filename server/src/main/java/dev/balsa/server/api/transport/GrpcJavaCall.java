package dev.balsa.server.api.transport;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.WriteMethods;
import dev.balsa.server.api.calls.ReplyLoop;
import dev.balsa.server.api.wire.PieceSink;
import dev.balsa.server.api.wire.WireMessage;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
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
final class GrpcJavaCall<Q, A> extends ResettableCall<Q, A> implements PieceSink {

  /**
   * The stream whose headers grpc-java is reading. It starts the call meanwhile, but does not tell
   * the handler which stream the call has. For the event loop of one connection.
   */
  static final class Handover {
    static final Attributes.Key<Handover> ATTRIBUTE = Attributes.Key.create("dev.balsa.handover");

    /** Null between two streams. */
    PieceWriter current;

    /** The unary call that has been started for that stream; otherwise null. */
    ResettableCall<?, ?> started;

    /** Null until the connection's handlers are in place. */
    StreamAdmission admission;
  }

  private volatile boolean hasPieces;

  /** Steps that wait until grpc-java has written the headers. For the event loop. */
  private final ArrayDeque<Runnable> steps = new ArrayDeque<>(0);

  private GrpcJavaCall(ServerCall<Q, A> call, PieceWriter writer) {
    super(call, writer);
  }

  /** A service as grpc-java serves it. */
  static ServerServiceDefinition adapt(ServerServiceDefinition service) {
    return adapt(service, /* gated= */ false);
  }

  /**
   * @param gated whether the test kit may hold up handlers and run them on another thread. Their
   *     responses are sent whole, so that a jump of its clock ends none that is being read.
   */
  static ServerServiceDefinition adapt(ServerServiceDefinition service, boolean gated) {
    ServerServiceDefinition.Builder adapted =
        ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
    service.getMethods().forEach(method -> adapted.addMethod(adapt(method, gated)));
    return adapted.build();
  }

  private static <Q, A> ServerMethodDefinition<Q, A> adapt(
      ServerMethodDefinition<Q, A> method, boolean gated) {
    MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
    if (!descriptor.getType().clientSendsOneMessage()) {
      return method;
    }
    // Only the KV service has unary responses of any size. grpc-java would not let a unary method
    // end well without a message that it has seen.
    boolean inPieces =
        descriptor.getType() == MethodType.UNARY
            && (KVGrpc.SERVICE_NAME.equals(descriptor.getServiceName())
                || WriteMethods.SERVICE_NAME.equals(descriptor.getServiceName()));
    ServerCallHandler<Q, A> handler = method.getServerCallHandler();
    return ServerMethodDefinition.create(
        inPieces ? descriptor.toBuilder().setType(MethodType.SERVER_STREAMING).build() : descriptor,
        (call, headers) -> {
          Handover handover = call.getAttributes().get(Handover.ATTRIBUTE);
          boolean onLoop = handover != null && ReplyLoop.of(call.getAttributes()).isHere();
          PieceWriter writer = onLoop ? handover.current : null;
          if (writer == null) {
            return handler.startCall(call, headers);
          } else if (gated) {
            ResettableCall<Q, A> whole =
                descriptor.getType() == MethodType.UNARY
                    ? new ResettableCall<>(call, writer)
                    : null;
            handover.started = whole;
            return handler.startCall(whole != null ? whole : call, headers);
          }
          GrpcJavaCall<Q, A> unary =
              descriptor.getType() == MethodType.UNARY ? new GrpcJavaCall<>(call, writer) : null;
          handover.started = unary;
          return new InflatedRequest<>(
              call,
              bytes -> handover.admission.holdRequest(writer.stream(), bytes),
              handler.startCall(unary != null ? unary : call, headers));
        });
  }

  @Override
  public void sendPiece(WireMessage piece, long offset, long size, Runnable sent) {
    hasPieces = true;
    List<ByteBuf> chunks = writer.pack(piece, offset, size);
    afterHeaders(chunks, () -> writer.write(chunks, true, this::progressed, sent));
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (hasPieces) {
      afterHeaders(List.of(), () -> super.close(status, trailers));
    } else {
      super.close(status, trailers);
    }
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
