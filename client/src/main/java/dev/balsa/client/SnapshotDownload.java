package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.ClientError;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.api.SnapshotResponse;
import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.failure.ConnectionError;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.env.Recovery;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Downloads a snapshot in chunks. The next one is requested when the previous one is written. */
final class SnapshotDownload extends ClientCall.Listener<SnapshotResponse> {

  private static final long CONNECT_PAUSE_NANOS = 10_000_000;

  private final Engine engine;
  private final OutputStream out;
  private final LongConsumer onSize;
  private final Reply<Long> done = new Reply<>();
  private final Consumer<Throwable> abort = this::abort;
  private Connection connection;
  private ClientCall<SnapshotRequest, SnapshotResponse> call;
  private long bytes;
  private long size;
  private boolean writing;
  private Status closed;
  private String sentToken;
  private boolean loggedInAgain;
  private long connectEndNanos;

  SnapshotDownload(Engine engine, OutputStream out, LongConsumer onSize) {
    this.engine = engine;
    this.out = out;
    this.onSize = onSize;
  }

  Reply<Long> begin() {
    connectEndNanos = engine.nanoTime() + engine.settings().requestTimeout().toNanos();
    if (engine.tokens().current() == null) {
      engine
          .tokens()
          .logIn(
              (token, refused) -> {
                if (refused == null) {
                  open(token);
                } else {
                  fail(Failures.toException(refused));
                }
              },
              abort);
    } else {
      open(engine.tokens().current());
    }
    return done;
  }

  /** The caller's callbacks may block, so they run neither on the timer nor as part of a login. */
  private void fail(Throwable failure) {
    engine.execute(1, done, () -> done.completeExceptionally(failure));
  }

  private void abort(Throwable thrown) {
    fail(
        thrown instanceof IOException io
            ? new UncheckedIOException(io)
            : Failures.toException(thrown));
    GrpcCalls.cancel(call, "failed to write the snapshot");
  }

  private void open(String token) {
    Recovery.guard(SnapshotDownload::send, this, token, abort);
  }

  private void send(String token) {
    if (engine.isClosed()) {
      fail(new ClientClosedException("the client is closed", null));
      return;
    }
    Connection issuer = loggedInAgain ? engine.tokens().issuerOf(token) : null;
    connection = issuer != null ? issuer : engine.endpoints().pick(null);
    if (connection == null) {
      if (engine.nanoTime() - connectEndNanos < 0) {
        engine.pause(CONNECT_PAUSE_NANOS, () -> open(token));
      } else {
        ConnectionError reason = engine.endpoints().outages().connectionError();
        fail(
            new UnavailableException(
                ClientError.UNREACHABLE.message(reason.text()), reason.cause()));
      }
      return;
    }
    call = connection.newStream(MaintenanceGrpc.getSnapshotMethod());
    done.onCancel(() -> call.cancel("cancelled by the caller", null));
    sentToken = token;
    call.start(this, GrpcCalls.headers(token, false));
    call.request(1);
    call.sendMessage(SnapshotRequest.getDefaultInstance());
    call.halfClose();
  }

  @Override
  public void onMessage(SnapshotResponse piece) {
    connection.health().messageArrived();
    synchronized (this) {
      writing = true;
    }
    Recovery.guard(SnapshotDownload::writeLater, this, piece, abort);
  }

  private void writeLater(SnapshotResponse piece) {
    engine.execute(1, null, () -> Recovery.guard(SnapshotDownload::write, this, piece, abort));
  }

  /** Never throws, because a chunk must not be written again. */
  private void write(SnapshotResponse piece) {
    ByteString blob = piece.getBlob();
    long remainingBytes = piece.getRemainingBytes();
    try {
      long announced = bytes + blob.size() + remainingBytes;
      if (announced > size && (remainingBytes > 0 || bytes == 0)) { // not the hash
        size = announced;
        onSize.accept(size);
      }
      blob.writeTo(out);
      bytes += blob.size();
      synchronized (this) {
        writing = false;
      }
      call.request(1);
      finishIfClosed();
    } catch (IOException e) {
      Recovery.run(abort, e);
    }
  }

  /** May be called while the last chunk is being written. */
  @Override
  public void onClose(Status status, Metadata trailers) {
    connection.streamDone();
    synchronized (this) {
      closed = status;
    }
    Recovery.guard(SnapshotDownload::finishLater, this, abort);
  }

  private void finishLater() {
    engine.execute(1, null, this::finishIfClosed);
  }

  private void finishIfClosed() {
    Status how;
    synchronized (this) {
      how = writing ? null : closed;
    }
    if (how != null && how.isOk()) {
      done.complete(bytes);
    } else if (how != null && engine.isClosed()) {
      done.completeExceptionally(
          new ClientClosedException("the client was closed", how.asRuntimeException()));
    } else if (how != null) {
      failOrLogInAgain(RetryDecision.of(how, true));
    }
  }

  /** A server checks the token before it sends the first byte. */
  private void failOrLogInAgain(RetryDecision decision) {
    if (decision.advice() != RetryDecision.Advice.LOG_IN
        || !engine.tokens().canLogIn()
        || loggedInAgain
        || bytes > 0) {
      done.completeExceptionally(Failures.toException(decision.failure()));
      return;
    }
    synchronized (this) {
      closed = null;
    }
    loggedInAgain = true;
    engine.tokens().refused(sentToken);
    var unused = begin();
  }
}
