package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.ClientError;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.ServerError;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.api.SnapshotResponse;
import dev.balsa.api.WireExtension;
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

  private static final long RETRY_PAUSE_NANOS = 100_000_000;

  private final Engine engine;
  private final boolean onlyCurrent;
  private final OutputStream out;
  private final LongConsumer onSize;
  private final Reply<Long> done = new Reply<>();
  private final Consumer<Throwable> abort = this::abort;
  private Connection connection;
  private volatile ClientCall<?, ?> call;
  private long bytes;
  private long size;
  private boolean writing;
  private Status closed;
  private String sentToken;
  private boolean loggedInAgain;
  private long connectEndNanos;

  /**
   * @param onlyCurrent whether it fails if no quorum confirms that the member's data are current
   */
  SnapshotDownload(Engine engine, boolean onlyCurrent, OutputStream out, LongConsumer onSize) {
    this.onlyCurrent = onlyCurrent;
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
    engine.execute(done, () -> done.completeExceptionally(failure));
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
    } else if (done.isDone()) {
      return; // cancelled during a pause
    }
    Connection issuer = loggedInAgain ? engine.tokens().issuerOf(token) : null;
    connection = issuer != null ? issuer : engine.endpoints().pick(connection);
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
    sentToken = token;
    if (onlyCurrent) {
      catchUp();
    } else {
      download();
    }
  }

  /**
   * Reads from the member first, because etcd and earlier releases send whatever state they have.
   */
  private void catchUp() {
    RangeRequest read =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[1]))
            .setCountOnly(true)
            .build();
    ClientCall.Listener<RangeResponse> listener =
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            connection.streamDone();
            Recovery.guard(SnapshotDownload::caughtUp, SnapshotDownload.this, status, abort);
          }
        };
    start(connection.newStream(KVGrpc.getRangeMethod()), listener, read, true);
  }

  /** A learner serves no such read, so it is left to the snapshot's request. */
  private void caughtUp(Status status) {
    RetryDecision decision = RetryDecision.of(status, true);
    if (done.isDone()) {
      return;
    } else if (status.isOk() || ServerError.NOT_SUPPORTED_FOR_LEARNER.is(status)) {
      download();
    } else if (decision.blamesServer() && engine.nanoTime() - connectEndNanos < 0) {
      engine.pause(RETRY_PAUSE_NANOS, () -> open(sentToken));
    } else {
      synchronized (this) {
        closed = status;
      }
      finishLater();
    }
  }

  private void download() {
    SnapshotRequest.Builder request = SnapshotRequest.newBuilder();
    if (onlyCurrent) {
      WireExtension.CURRENT_SNAPSHOT.set(request, 1);
    }
    start(connection.newStream(MaintenanceGrpc.getSnapshotMethod()), this, request.build(), false);
  }

  private <Q, A> void start(
      ClientCall<Q, A> next, ClientCall.Listener<A> listener, Q request, boolean requireLeader) {
    call = next;
    done.onCancel(() -> next.cancel("cancelled by the caller", null));
    next.start(listener, GrpcCalls.headers(sentToken, requireLeader));
    next.request(1);
    next.sendMessage(request);
    next.halfClose();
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
    engine.execute(null, () -> Recovery.guard(SnapshotDownload::write, this, piece, abort));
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
    engine.execute(null, this::finishIfClosed);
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
    } else if (how != null && onlyCurrent && bytes == 0 && isUnconfirmed(how)) {
      done.completeExceptionally(
          new UnavailableException(
              ("no quorum confirms that the member's data are current (%s). To save its last copy,"
                      + " which may be old, use balsactl snapshot save --last-copy, or in Java"
                      + " saveLastCopy or snapshotOfLastCopy")
                  .formatted(how.getDescription()),
              how.asRuntimeException()));
    } else if (how != null) {
      failOrLogInAgain(RetryDecision.of(how, true));
    }
  }

  /** Whether a member has answered that it has no quorum, or cannot trust its data. */
  private static boolean isUnconfirmed(Status status) {
    return ServerError.of(status).isPresent()
        && (RetryDecision.of(status, true).blamesServer()
            || status.getCode() == Status.Code.DATA_LOSS);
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
