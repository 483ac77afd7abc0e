package dev.balsa.jepsen.sweep;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DefragmentRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.jepsen.sweep.Findings.Kind;
import dev.balsa.programs.Ports;
import dev.balsa.server.api.wire.AutopilotMethods;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Calls one member without retries, and judges each answer. A method returns whether its call has
 * succeeded.
 */
final class SweepClient implements AutoCloseable {

  private static final RangeRequest ALL_KEYS =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("key/"))
          .setRangeEnd(ByteString.copyFromUtf8("key0"))
          .build();

  private final int port;
  private final Ledger ledger;
  private final Findings findings;
  private final Consumer<String> errors;

  /** Null before the first call and after a failed one, so that no call waits for a backoff. */
  private ManagedChannel channel;

  private long revision;
  private boolean hung;

  SweepClient(int port, Ledger ledger, Findings findings, Consumer<String> errors) {
    this.port = port;
    this.ledger = ledger;
    this.findings = findings;
    this.errors = errors;
  }

  /** Writes new keys, until the first failure. */
  boolean write(int count) {
    for (int i = 0; i < count; i++) {
      String key = ledger.nextKey();
      if (!attempt("put", () -> ledger.acknowledge(key, put(key, Ledger.valueOf(key))))) {
        return false;
      }
    }
    return true;
  }

  /** Overwrites one key that no check reads, which leaves work for a compaction. */
  boolean fill(int count, int valueBytes) {
    return attempt(
        "put",
        () -> {
          for (int i = 0; i < count; i++) {
            put("filler", new byte[valueBytes]);
          }
        });
  }

  private long put(String key, byte[] value) {
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(value))
            .build();
    revision = call(KVGrpc.getPutMethod(), request).getHeader().getRevision();
    return revision;
  }

  boolean read() {
    return attempt(
        "range",
        () -> {
          RangeResponse response = call(KVGrpc.getRangeMethod(), ALL_KEYS);
          ledger
              .contradiction(response.getKvsList())
              .ifPresent(what -> findings.add(Kind.DATA, what));
        });
  }

  /** Compacts up to this client's last write. */
  boolean compact() {
    CompactionRequest request =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    return attempt("compact", () -> call(KVGrpc.getCompactMethod(), request));
  }

  boolean defragment() {
    return attempt(
        "defragment",
        () -> call(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance()));
  }

  boolean verify() {
    return attempt(
        "verify",
        () -> {
          String damage = call(AutopilotMethods.VERIFY, Empty.getDefaultInstance()).getValue();
          if (!damage.isEmpty()) {
            throw Status.DATA_LOSS.withDescription(damage).asRuntimeException();
          }
        });
  }

  boolean saveSnapshot() {
    return attempt(
        "snapshot",
        () -> {
          ByteArrayOutputStream file = new ByteArrayOutputStream();
          ClientCalls.blockingServerStreamingCall(
                  channel,
                  MaintenanceGrpc.getSnapshotMethod(),
                  options(),
                  SnapshotRequest.getDefaultInstance())
              .forEachRemaining(part -> file.writeBytes(part.getBlob().toByteArray()));
          if (!ledger.isContainedIn(file.toByteArray())) {
            findings.add(Kind.DATA, "the snapshot lacks acknowledged writes");
          }
        });
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return ClientCalls.blockingUnaryCall(channel, method, options(), request);
  }

  private static CallOptions options() {
    return CallOptions.DEFAULT.withDeadlineAfter(Waiting.HANG.toSeconds(), TimeUnit.SECONDS);
  }

  private boolean attempt(String name, Runnable calls) {
    if (hung) {
      return false; // one finding is enough
    } else if (channel == null) {
      channel =
          NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().directExecutor().build();
    }
    try {
      calls.run();
      return true;
    } catch (StatusRuntimeException e) {
      errors.accept(name + ": " + e.getMessage());
      hung = e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
      if (hung) {
        findings.add(Kind.HANG, name + " is not answered");
      }
      disconnect();
      return false;
    }
  }

  boolean hasHung() {
    return hung;
  }

  /** Whether {@code /readyz} succeeds. */
  boolean isReady() {
    try {
      HttpURLConnection http =
          (HttpURLConnection) URI.create(Ports.url(port) + "/readyz").toURL().openConnection();
      try {
        http.setReadTimeout((int) Waiting.HANG.toMillis());
        return http.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        http.disconnect();
      }
    } catch (IOException unreachable) {
      return false;
    }
  }

  private void disconnect() {
    if (channel != null) {
      channel.shutdownNow();
      channel = null;
    }
  }

  /** Disconnects; the next call goes to the next run of the member. */
  @Override
  public void close() {
    hung = false;
    disconnect();
  }
}
