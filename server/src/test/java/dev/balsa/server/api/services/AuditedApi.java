package dev.balsa.server.api.services;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.server.api.audit.AuditFilter;
import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.CallObservers;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.transport.ClientPort;
import dev.balsa.server.api.transport.ListenSettings;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The services of a member with an audit log, called without a transport or over a port. */
final class AuditedApi implements AutoCloseable {

  /** Part of the token that calls carry. */
  static final String SECRET = "S3cr3t";

  final DirectReplica replica;
  final List<ServerMethodDefinition<byte[], WireMessage>> methods = new ArrayList<>();

  /** The token that calls without a transport carry. */
  volatile String token = SECRET + ".1";

  /** Whether the disk of the audit log is full. */
  volatile boolean full;

  /** Whether the responses of calls without a transport run out of memory. */
  volatile boolean noMemory;

  /** Whether the file of the audit log was closed. */
  volatile boolean closed;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final AuditLog log;
  private final ApiServices api;

  /** Null until {@link #channel} opens them. */
  private ClientPort port;

  private ManagedChannel channel;

  AuditedApi(AuditFilter filter, boolean strict) {
    this(new DirectReplica(), filter, strict);
  }

  @SuppressWarnings("unchecked") // all methods of the services take bytes
  AuditedApi(DirectReplica replica, AuditFilter filter, boolean strict) {
    this.replica = replica;
    log =
        new AuditLog(
            filter, strict, SystemEnvironment.SYSTEM_CLOCK, Channels.newChannel(new Disk()));
    api =
        new ApiServices(
            replica.api(),
            ApiSettings.DEFAULT,
            new Metrics(),
            SystemEnvironment.SYSTEM_CLOCK,
            new CallObservers(null, log));
    api.services().stream()
        .filter(service -> !service.getServiceDescriptor().getName().startsWith("grpc.health"))
        .flatMap(service -> service.getMethods().stream())
        .forEach(method -> methods.add((ServerMethodDefinition<byte[], WireMessage>) method));
  }

  ServerMethodDefinition<byte[], WireMessage> method(String name) {
    return methods.stream()
        .filter(each -> each.getMethodDescriptor().getFullMethodName().endsWith("/" + name))
        .findFirst()
        .orElseThrow();
  }

  /** Opens a client port and connects to it; once at most. */
  Channel channel() throws IOException {
    port =
        ClientPort.open(
            ListenSettings.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            api,
            new HttpPages(replica.api(), ApiSettings.DEFAULT, new Metrics()));
    channel = NettyChannelBuilder.forAddress(port.addresses().get(0)).usePlaintext().build();
    return channel;
  }

  private Metadata headers() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return headers;
  }

  /** Opens a stream. */
  ServerCall.Listener<byte[]> open(ServerMethodDefinition<byte[], WireMessage> method) {
    return method
        .getServerCallHandler()
        .startCall(new Call(method.getMethodDescriptor()), headers());
  }

  /** Starts a call without waiting for its end. */
  CompletableFuture<Status> start(
      ServerMethodDefinition<byte[], WireMessage> method, byte[] request) {
    Call call = new Call(method.getMethodDescriptor());
    ServerCall.Listener<byte[]> listener = method.getServerCallHandler().startCall(call, headers());
    listener.onMessage(request);
    listener.onHalfClose();
    return call.closed;
  }

  /** The status of a call; null for one that may stay open. */
  Status call(ServerMethodDefinition<byte[], WireMessage> method, byte[] request) throws Exception {
    Call call = new Call(method.getMethodDescriptor());
    ServerCall.Listener<byte[]> listener = method.getServerCallHandler().startCall(call, headers());
    listener.onMessage(request);
    listener.onHalfClose();
    String name = method.getMethodDescriptor().getBareMethodName();
    if (!call.isUnary() || Set.of("Lock", "Campaign").contains(name)) {
      listener.onCancel(); // they may wait forever
      return null;
    }
    return call.closed.get(60, TimeUnit.SECONDS);
  }

  /**
   * A call that the client cancels right after its request.
   *
   * @param before runs after that, and before the request takes effect
   */
  void abandon(
      ServerMethodDefinition<byte[], WireMessage> method, byte[] request, Runnable before) {
    ServerCall.Listener<byte[]> listener =
        method
            .getServerCallHandler()
            .startCall(new Call(method.getMethodDescriptor()), new Metadata());
    replica.paused(
        () -> {
          listener.onMessage(request);
          listener.onHalfClose();
          listener.onCancel();
          before.run();
        });
  }

  List<JsonObject> lines() {
    return written().lines().map(line -> JsonParser.parseString(line).getAsJsonObject()).toList();
  }

  String written() {
    log.flush();
    return out.toString(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    if (port != null) {
      channel.shutdownNow();
      port.close();
    }
    replica.close();
    log.close();
  }

  private final class Disk extends OutputStream {
    @Override
    public void write(int octet) {
      throw new AssertionError("one byte at a time");
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (full) {
        throw new IOException("No space left on device");
      }
      out.write(bytes, offset, length);
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private final class Call extends ServerCall<byte[], WireMessage> {
    private final MethodDescriptor<byte[], WireMessage> method;
    private final CompletableFuture<Status> closed = new CompletableFuture<>();

    Call(MethodDescriptor<byte[], WireMessage> method) {
      this.method = method;
    }

    boolean isUnary() {
      return method.getType() == MethodDescriptor.MethodType.UNARY;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(WireMessage message) {
      if (noMemory) {
        throw new OutOfMemoryError("thrown by the test");
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      closed.complete(status);
    }

    @Override
    public boolean isCancelled() {
      return closed.isDone();
    }

    @Override
    public MethodDescriptor<byte[], WireMessage> getMethodDescriptor() {
      return method;
    }
  }
}
