package dev.balsa.jepsen.sweep;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DefragmentRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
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
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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

  private static final ByteString LEASED = ByteString.copyFromUtf8("leased");

  private final int port;
  private final Ledger ledger;
  private final Findings findings;
  private final Consumer<String> errors;

  /** Null before the first call and after a failed one, so that no call waits for a backoff. */
  private ManagedChannel channel;

  /** Null unless a scenario has opened one. */
  private SweepWatch watch;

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

  /** Watches all keys from their first revision on, with a connection of its own. */
  void watch() {
    watch = new SweepWatch(connect(), errors);
  }

  /** Whether the watch has ended, or has delivered this client's last write. */
  boolean isWatchDone() {
    watch.contradiction().ifPresent(what -> findings.add(Kind.DATA, what));
    return watch.hasEndedOrReached(revision);
  }

  /** Puts a key with a short lease, and renews that once. */
  boolean putWithLease() {
    return attempt(
        "lease",
        () -> {
          LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(1).build();
          long id = call(LeaseGrpc.getLeaseGrantMethod(), grant).getID();
          try {
            call(
                KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(LEASED).setLease(id).build());
          } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.NOT_FOUND) { // a busy machine is too slow
              throw e;
            }
          }
          call(
              LeaseGrpc.getLeaseKeepAliveMethod().toBuilder().setType(MethodType.UNARY).build(),
              LeaseKeepAliveRequest.newBuilder().setID(id).build());
        });
  }

  /** Whether a read shows that the key of {@link #putWithLease} is gone. */
  boolean hasLeaseExpired() {
    RangeRequest request = RangeRequest.newBuilder().setKey(LEASED).build();
    AtomicBoolean gone = new AtomicBoolean();
    return attempt("range", () -> gone.set(call(KVGrpc.getRangeMethod(), request).getCount() == 0))
        && gone.get();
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
      channel = connect();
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

  private ManagedChannel connect() {
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .directExecutor()
        .build();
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
    } catch (SocketTimeoutException silent) {
      findings.add(Kind.HANG, "/readyz is not answered");
      return false;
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
    if (watch != null) {
      watch.close();
    }
    disconnect();
  }
}
