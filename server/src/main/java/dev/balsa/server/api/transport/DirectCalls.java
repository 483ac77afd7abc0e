package dev.balsa.server.api.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutResponse;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.WriteMethods;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.wire.KvResponses;
import dev.balsa.server.api.wire.ResponseHeaderBytes;
import dev.balsa.server.api.wire.Slices;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The {@link DirectCall direct calls} of one running member: the methods that are served this way,
 * and the calls that wait for their response. Thread-safe.
 */
final class DirectCalls {

  private static final Log LOG = Log.of(DirectCalls.class);

  static final Status STOPPED = Status.UNAVAILABLE.withDescription("the member has stopped");

  /**
   * A method as the client calls it and as the server implements it.
   *
   * @param reads whether it changes nothing, and so may overtake the client's other calls
   * @param takesTurns see {@link InProcessAdmission#takesTurns}
   */
  record Method(
      MethodDescriptor<?, ?> client,
      Parser<? extends MessageLite> responses,
      ServerMethodDefinition<byte[], WireMessage> server,
      boolean reads,
      boolean takesTurns) {}

  private final Method[] methods;
  private final InProcessCalls thread;
  private final InProcessAdmission admission;
  private final Set<DirectCall<?, ?>> pending = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private volatile boolean draining;
  private volatile boolean aborted;

  /** Shared by all responses at the same revision and term; null before the first. */
  private volatile ResponseHeader lastHeader;

  DirectCalls(ApiServices api, InProcessCalls thread, InProcessAdmission admission) {
    this.admission = admission;
    this.thread = thread;
    methods =
        List.of(
                KVGrpc.getRangeMethod(),
                KVGrpc.getPutMethod(),
                KVGrpc.getTxnMethod(),
                KVGrpc.getDeleteRangeMethod(),
                WriteMethods.aliasOf(KVGrpc.getPutMethod()),
                WriteMethods.aliasOf(KVGrpc.getTxnMethod()),
                WriteMethods.aliasOf(KVGrpc.getDeleteRangeMethod()),
                WriteMethods.getTicketMethod())
            .stream()
            .map(method -> bind(method, api))
            .toArray(Method[]::new);
  }

  @SuppressWarnings("unchecked") // all services take bytes and respond with a WireMessage
  private static Method bind(MethodDescriptor<?, ?> client, ApiServices api) {
    ServerMethodDefinition<?, ?> server =
        api.services().stream()
            .map(service -> service.getMethod(client.getFullMethodName()))
            .filter(Objects::nonNull)
            .findFirst()
            .orElseThrow();
    var marshaller = (MethodDescriptor.PrototypeMarshaller<?>) client.getResponseMarshaller();
    return new Method(
        client,
        ((MessageLite) marshaller.getMessagePrototype()).getParserForType(),
        (ServerMethodDefinition<byte[], WireMessage>) server,
        client == KVGrpc.getRangeMethod(),
        InProcessAdmission.takesTurns(client));
  }

  /** Returns a new call; null if the method is not served directly. */
  <Q, A> ClientCall<Q, A> newCall(
      MethodDescriptor<Q, A> descriptor, CallOptions options, Attributes connection) {
    for (Method method : methods) {
      if (method.client() == descriptor) {
        return new DirectCall<>(this, method, options, connection);
      }
    }
    return null;
  }

  /** Converts a response to the client's message; that of a get or plain put without encoding. */
  MessageLite toMessage(Method method, WireMessage response) throws InvalidProtocolBufferException {
    if (response instanceof Slices large) {
      return method.responses().parseFrom(large.open());
    } else if (response instanceof KvResponses.Range range) {
      return range.toMessage(toMessage(range.header()));
    } else if (response instanceof KvResponses.Put put && put.prev() == null) {
      return PutResponse.newBuilder().setHeader(toMessage(put.header())).build();
    }
    return method.responses().parseFrom(response.toByteArray());
  }

  private ResponseHeader toMessage(ResponseHeaderBytes bytes)
      throws InvalidProtocolBufferException {
    ResponseHeader header = lastHeader;
    if (header == null) {
      header = ResponseHeader.parseFrom(bytes.toByteArray());
    } else if (header.getRevision() == bytes.revision() && header.getRaftTerm() == bytes.term()) {
      return header;
    } else {
      header = header.toBuilder().setRevision(bytes.revision()).setRaftTerm(bytes.term()).build();
    }
    lastHeader = header;
    return header;
  }

  /** The member's thread for in-process calls. */
  InProcessCalls thread() {
    return thread;
  }

  /** Whether new calls are refused. */
  boolean isDraining() {
    return draining;
  }

  /** Whether no response may be delivered any more. */
  boolean isAborted() {
    return aborted;
  }

  InProcessAdmission admission() {
    return admission;
  }

  void add(DirectCall<?, ?> call) {
    pending.add(call);
    if (aborted) {
      call.abort(STOPPED);
    }
  }

  void remove(DirectCall<?, ?> call) {
    pending.remove(call);
    if (draining && pending.isEmpty()) {
      drained.complete(null);
    }
  }

  /**
   * Refuses new calls, and waits for the pending ones.
   *
   * @return whether all have ended
   */
  boolean drain(long millis) throws InterruptedException {
    draining = true;
    try {
      if (!pending.isEmpty()) {
        drained.get(millis, TimeUnit.MILLISECONDS);
      }
      return pending.isEmpty();
    } catch (TimeoutException | ExecutionException e) {
      return false;
    }
  }

  /** Ends all calls without their responses. */
  void abort() {
    draining = true;
    aborted = true;
    try {
      CloseSteps.forEach(pending, call -> call.abort(STOPPED));
    } catch (RuntimeException e) { // thrown by an interceptor; the member stops nevertheless
      LOG.warn("failed to notify an in-process client of shutdown", e);
    }
  }
}
