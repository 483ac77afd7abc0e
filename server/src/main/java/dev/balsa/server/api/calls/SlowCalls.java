package dev.balsa.server.api.calls;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.api.wire.MethodCatalog;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.logging.Sampling;
import dev.balsa.server.state.apply.RequestText;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * Logs slow unary calls of one method, in etcd's format. If there are many, only some are logged.
 *
 * <p>A call ends on its connection's event loop. Formatting the request is slow, and very slow the
 * first time, because it loads hundreds of classes: the other clients of that loop would wait for
 * half a second. Therefore it is done in the background.
 */
final class SlowCalls {

  /** Larger requests are not kept in memory for the log while they are served. */
  static final int MAX_KEPT_BYTES = 4 << 10;

  private static final Log LOG = Log.of(SlowCalls.class);

  private final MethodDescriptor<?, ?> descriptor;
  private final long limitNanos;
  private final Predicate<Runnable> background;
  private final Sampling sampling = new Sampling();

  /**
   * @param limitNanos longer calls are logged; 0 or less for none
   * @param background runs a task on another thread; false if too many are waiting already
   */
  SlowCalls(MethodDescriptor<?, ?> descriptor, long limitNanos, Predicate<Runnable> background) {
    this.descriptor = descriptor;
    this.limitNanos = limitNanos;
    this.background = background;
  }

  /**
   * Whether to log a call: it was slow, and not too many others were logged recently.
   *
   * @param nanos how long it took
   * @param nowNanos when it ended
   */
  boolean shouldLog(long nanos, long nowNanos) {
    return limitNanos > 0 && nanos > limitNanos && sampling.admits(nowNanos);
  }

  /**
   * Logs the call, without its request if the background threads are busy.
   *
   * @param parts the duration of each stage, as log fields
   * @param request the request's bytes; null if they were not kept
   */
  void log(
      ServerCall<?, ?> call,
      long nanos,
      List<Object> parts,
      byte[] request,
      long requestBytes,
      long bytes) {
    List<Object> fields = new ArrayList<>();
    Collections.addAll(
        fields,
        "time spent",
        Duration.ofNanos(nanos),
        "remote",
        remoteOf(call),
        "response type",
        "/" + descriptor.getFullMethodName(),
        "request size",
        requestBytes,
        "response size",
        bytes,
        "request content",
        "");
    int content = fields.size() - 1;
    fields.addAll(parts);
    boolean formatted =
        request != null
            && background.test(
                () -> {
                  fields.set(content, contentOf(request));
                  LOG.warn("request stats", fields.toArray());
                });
    if (!formatted) {
      LOG.warn("request stats", fields.toArray());
    }
  }

  /** The client's address; calls of the gateway have no gRPC connection of their own. */
  private static String remoteOf(ServerCall<?, ?> call) {
    SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return address == null ? "gateway" : UsageMeter.textOf(address);
  }

  private String contentOf(byte[] request) {
    Message prototype = MethodCatalog.request(descriptor.getFullMethodName());
    try {
      return RequestText.of(prototype.newBuilderForType().mergeFrom(request).build());
    } catch (InvalidProtocolBufferException e) {
      return "not readable: " + e.getMessage();
    }
  }
}
