package dev.balsa.tools.days;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.embedded.EmbeddedBalsa;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * An application that embeds members, and runs one workload. It has the libraries of the release
 * under test, so it may use only what every release has. Its last line of output is the CPU time in
 * milliseconds, or the failure.
 */
final class EmbeddedHost implements AutoCloseable {
  private static final int PATIENCE_SECONDS = 120;

  /** Less than the time after which a member gives up a stalled client. */
  private static final int READ_SECONDS = 25;

  private final EmbeddedBalsa balsa;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final int port;

  private EmbeddedHost(EmbeddedBalsa balsa) {
    this.balsa = balsa;
    String endpoint = balsa.member(0).endpoint();
    this.port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
  }

  /** The arguments are the workload, the number of members, their directory, and their flags. */
  public static void main(String[] arguments) throws InterruptedException {
    EmbeddedBalsa.Builder builder =
        EmbeddedBalsa.builder()
            .members(Integer.parseInt(arguments[1]))
            .directory(Path.of(arguments[2]))
            .listen();
    for (String flag : List.of(arguments).subList(3, arguments.length)) {
      String[] parts = flag.replaceFirst("^-+", "").split("=", 2);
      builder.flag(parts[0], parts.length == 2 ? parts[1] : "true");
    }
    try (EmbeddedBalsa balsa = builder.start();
        EmbeddedHost host = new EmbeddedHost(balsa)) {
      Duration before = cpuTime();
      host.run(Workload.valueOf(arguments[0]));
      System.out.println(cpuTime().minus(before).toMillis());
    } catch (WorkloadFailure e) {
      System.out.println(e.getMessage());
    }
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private void run(Workload workload) throws InterruptedException {
    switch (workload) {
      case BURSTS -> bursts();
      case FROZEN_READERS -> frozenReaders();
      case MANY_CLIENTS -> manyClients();
      default -> throw new IllegalArgumentException(workload + " needs a cluster of servers");
    }
  }

  /** Large and small puts at once, through stubs in this JVM, the embedded client and the port. */
  private void bursts() throws InterruptedException {
    KVGrpc.KVFutureStub stub = KVGrpc.newFutureStub(inProcess());
    KVGrpc.KVFutureStub remote = KVGrpc.newFutureStub(connect());
    PutRequest large = putOf(1_000_000);
    PutRequest small = putOf(1_000);
    String value = "v".repeat(1_000_000);
    all("large puts of a stub", 30, PATIENCE_SECONDS, i -> stub.put(large));
    all("small puts of a stub", 4_000, PATIENCE_SECONDS, i -> stub.put(small));
    all(
        "large puts of the embedded client",
        30,
        PATIENCE_SECONDS,
        i -> balsa.client().kv().put("key", value));
    all("large puts through the port", 30, PATIENCE_SECONDS, i -> remote.put(large));
    PutRequest medium = putOf(30_000); // too small to wait for a turn
    all("medium puts through the port", 1_200, PATIENCE_SECONDS, i -> remote.put(medium));
  }

  /** Forty clients leave a value of 1 MB unread, and then another one reads it. */
  private void frozenReaders() throws InterruptedException {
    PutRequest put = putOf(1_000_000);
    RangeRequest get = RangeRequest.newBuilder().setKey(put.getKey()).build();
    all("puts", 1, PATIENCE_SECONDS, i -> KVGrpc.newFutureStub(inProcess()).put(put));
    all("gets that are left unread", 40, READ_SECONDS, i -> leaveUnread(get));
    all(
        "gets beside frozen clients",
        1,
        READ_SECONDS,
        i -> KVGrpc.newFutureStub(connect()).range(get));
  }

  /** Completes when the response has begun. */
  private Future<?> leaveUnread(RangeRequest get) {
    var call = connect().newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
    CompletableFuture<Void> begun = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            begun.complete(null);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            begun.completeExceptionally(status.asException());
          }
        },
        new Metadata());
    call.sendMessage(get);
    call.halfClose();
    return begun;
  }

  /** One member has 3,000 connections. */
  private void manyClients() {
    List<Socket> sockets = new ArrayList<>();
    byte[] request = "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII);
    try {
      while (sockets.size() < 3_000) {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.setSoTimeout((int) SECONDS.toMillis(PATIENCE_SECONDS));
        socket.getOutputStream().write(request);
        if (socket.getInputStream().read() < 0) {
          throw new IOException("the member has closed it");
        }
      }
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new WorkloadFailure("connection " + sockets.size() + ": " + e.getMessage(), e);
    }
  }

  private static void all(String what, int count, int seconds, IntFunction<Future<?>> start)
      throws InterruptedException {
    List<Future<?>> calls = IntStream.range(0, count).<Future<?>>mapToObj(start).toList();
    long deadline = System.nanoTime() + SECONDS.toNanos(seconds);
    List<String> failures = new ArrayList<>();
    for (Future<?> call : calls) {
      try {
        call.get(deadline - System.nanoTime(), NANOSECONDS);
      } catch (ExecutionException e) {
        failures.add(e.getCause().getMessage());
      } catch (TimeoutException e) {
        failures.add("no response in " + seconds + " s");
      }
    }
    if (!failures.isEmpty()) {
      throw new WorkloadFailure(
          "%d of %d %s: %s".formatted(failures.size(), count, what, failures.get(0)));
    }
  }

  private static PutRequest putOf(int valueBytes) {
    byte[] value = new byte[valueBytes];
    new Random(valueBytes).nextBytes(value);
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("key"))
        .setValue(ByteString.copyFrom(value))
        .build();
  }

  private ManagedChannel inProcess() {
    return kept(balsa.member(0).channelBuilder().build());
  }

  private ManagedChannel connect() {
    return kept(
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .flowControlWindow(65_535) // a client that stops leaves the rest with the member
            .build());
  }

  private ManagedChannel kept(ManagedChannel channel) {
    channels.add(channel);
    return channel;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
