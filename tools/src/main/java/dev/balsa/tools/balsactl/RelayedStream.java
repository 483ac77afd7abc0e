package dev.balsa.tools.balsactl;

import dev.balsa.api.ServerError;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * Connects a browser's stream to a member's. The member's next message is requested when the
 * browser has room for it, so a snapshot never piles up here. Thread-safe.
 */
final class RelayedStream<Q, A> extends ServerCall.Listener<Q> {

  private static final Status LOST =
      Status.UNAVAILABLE.withDescription("balsactl has lost its connection to the member");

  private final ServerCall<Q, A> browser;

  /** Null until the member is known. Like the fields below, guarded by this. */
  private ClientCall<Q, A> member;

  private boolean halfClosed;
  private boolean cancelled;
  private boolean awaitsRoom;

  RelayedStream(ServerCall<Q, A> browser) {
    this.browser = browser;
  }

  /** Starts the member's call; no message of the browser arrives before that. */
  synchronized void start(ClientCall<Q, A> call) {
    member = call;
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(A message) {
            browser.sendMessage(message);
            awaitRoom();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            // The pages begin anew after a lost connection, which can end a call with any code.
            boolean lost = !status.isOk() && !ServerError.isFromMember(status);
            browser.close(lost ? LOST : status, trailers);
          }
        },
        new Metadata());
    call.request(1);
    if (cancelled) {
      onCancel();
    } else if (halfClosed) {
      call.halfClose();
    } else {
      browser.request(1);
    }
  }

  private synchronized void awaitRoom() {
    awaitsRoom = true;
    onReady();
  }

  @Override
  public synchronized void onReady() {
    if (awaitsRoom && browser.isReady()) {
      awaitsRoom = false;
      member.request(1);
    }
  }

  @Override
  public synchronized void onMessage(Q message) {
    member.sendMessage(message);
    browser.request(1);
  }

  @Override
  public synchronized void onHalfClose() {
    halfClosed = true;
    if (member != null) {
      member.halfClose();
    }
  }

  @Override
  public synchronized void onCancel() {
    cancelled = true;
    if (member != null) {
      member.cancel("the browser has left", null);
    }
  }
}
