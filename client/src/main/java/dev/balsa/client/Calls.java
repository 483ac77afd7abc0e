package dev.balsa.client;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.call.Request;
import dev.balsa.client.engine.call.Reservation;
import dev.balsa.client.engine.call.RetrySafety;
import dev.balsa.client.engine.connection.Endpoint;
import dev.balsa.client.env.RetriedFunction;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/** Hands the requests of the API to the engine, and returns a {@link Reply} for each. */
record Calls(
    Engine engine,
    ImmediateReplies immediateReplies,
    PendingWrites pendingWrites,
    IgnoredFailures ignoredFailures,
    OwnWrites ownWrites) {

  Calls(Engine engine) {
    this(engine, new PendingWrites(engine.environment()));
  }

  private Calls(Engine engine, PendingWrites pending) {
    this(
        engine,
        new ImmediateReplies(engine),
        pending,
        new IgnoredFailures(engine, pending),
        new OwnWrites(Bytes.from(engine.settings().namespace())));
  }

  ClientContext context() {
    return engine;
  }

  /** Sends a request to any server. */
  <Q, A, R> Reply<R> unary(
      MethodDescriptor<Q, A> method, Q message, RetrySafety safety, Function<A, R> result) {
    return send(request(method, message, safety), delivery(result));
  }

  /**
   * Sends a request to any server whose result, such as a lease, has to be released. It does not
   * wait for room, because the result's time to live starts now.
   *
   * @param onDiscard receives a result that arrived just when the caller cancelled the request
   */
  <Q, A, R> Reply<R> unary(
      MethodDescriptor<Q, A> method,
      Q message,
      RetrySafety safety,
      Function<A, R> result,
      Consumer<R> onDiscard) {
    return send(
        request(method, message, safety).unlimited(), delivery(result).onDiscard(onDiscard));
  }

  /**
   * Sends a request to any server, and saves waking a callback thread for its response. Only the
   * client's own callbacks may depend on the reply, and none of them may block.
   */
  <Q, A, R> Reply<R> unaryInline(
      MethodDescriptor<Q, A> method,
      Q message,
      RetrySafety safety,
      Function<A, R> result,
      Duration timeout) {
    return send(Request.of(method, message, safety, timeout), delivery(result).inline());
  }

  /**
   * Sends a write whose result is misleading if it was executed twice.
   *
   * @param inline as in {@link #unaryInline}
   * @param onRepeat see {@link ReplyDelivery#onRepeat}
   */
  <Q, A, R> Reply<R> unaryNotingRepeats(
      MethodDescriptor<Q, A> method,
      Q message,
      RetrySafety safety,
      Function<A, R> result,
      boolean inline,
      Runnable onRepeat) {
    ReplyDelivery<A, R> delivery = delivery(result).onRepeat(onRepeat);
    return send(request(method, message, safety), inline ? delivery.inline() : delivery);
  }

  /** Sends a read that fails if its response is larger than this; 0 for no limit. */
  <Q, A, R> Reply<R> readUpTo(
      int maxBytes, MethodDescriptor<Q, A> method, Q message, Function<A, R> result) {
    return send(
        request(method, message, RetrySafety.READ).withMaxResponse(maxBytes), delivery(result));
  }

  /**
   * Whether reads usually go to the member that has answered the client's writes: it is embedded,
   * or the only endpoint.
   */
  boolean usesOneMember() {
    return engine.settings().channels().isPresent() || engine.endpoints().size() == 1;
  }

  /** Sends a request to one server, without waiting for room. */
  <Q, A, R> Reply<R> unaryAt(
      String endpoint,
      MethodDescriptor<Q, A> method,
      Q message,
      RetrySafety safety,
      Function<A, R> result,
      Duration timeout) {
    Endpoint target = engine.endpoints().named(endpoint);
    if (target == null) {
      throw new IllegalArgumentException(
          "unknown endpoint %s; this client's endpoints are %s"
              .formatted(endpoint, engine.endpoints().names()));
    }
    return send(Request.of(method, message, safety, timeout).at(target), delivery(result));
  }

  /** Waits in the queue for room; see {@link Reservation}. */
  void reserve(Reservation reservation) {
    engine.dispatcher().reserve(reservation);
  }

  void release(Reservation reservation, boolean responded) {
    engine.dispatcher().release(reservation, responded);
  }

  private <Q, A> Request<Q, A> request(
      MethodDescriptor<Q, A> method, Q message, RetrySafety safety) {
    return Request.of(method, message, safety, engine.settings().requestTimeout());
  }

  private <A, R> ReplyDelivery<A, R> delivery(Function<A, R> result) {
    return new ReplyDelivery<>(engine, immediateReplies, result);
  }

  private <Q, A, R> Reply<R> send(Request<Q, A> request, ReplyDelivery<A, R> delivery) {
    if (request.safety() != RetrySafety.READ) {
      RetriedFunction.refuseWrite();
    }
    Reply<R> reply = delivery.reply();
    if (engine.settings().channels().isPresent()) {
      reply.direct(immediateReplies);
    }
    if (request.safety() == RetrySafety.READ) {
      reply.readsOnly();
    } else {
      reply.logIfIgnored(ignoredFailures, request.message());
      delivery.onResponse(it -> ownWrites.answered(request.message(), it, engine.epoch()));
      if (!(request.message() instanceof LeaseGrantRequest)) { // of no use to a closed client
        pendingWrites.add(reply);
      }
    }
    boolean accepted = false;
    try {
      delivery.cancels(engine.dispatcher().send(request, delivery));
      accepted = true;
    } finally {
      if (!accepted) { // an interceptor may throw when it captures the context
        reply.leavePending();
      }
    }
    return reply;
  }
}
