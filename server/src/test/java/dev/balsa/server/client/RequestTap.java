package dev.balsa.server.client;

import dev.balsa.api.RangeRequest;
import dev.balsa.api.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Records the requests of clients for keys and leases, and can make some of them fail. */
final class RequestTap implements ClientInterceptor {

  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
  private final AtomicInteger watches = new AtomicInteger();
  private final AtomicInteger keyWatches = new AtomicInteger();
  private final AtomicInteger holderChecks = new AtomicInteger();
  private final AtomicReference<Status> lostResponse = new AtomicReference<>();
  private final AtomicReference<Status> lostRevocation = new AtomicReference<>();
  private final AtomicReference<Status> readFailure = new AtomicReference<>();
  private final AtomicReference<BlockingQueue<Runnable>> delayedRead = new AtomicReference<>();
  private final AtomicReference<BlockingQueue<Runnable>> delayedTxn = new AtomicReference<>();
  private volatile Status refusal;
  private volatile Status everyResponse;
  private volatile BlockingQueue<Runnable> delayedWatches;

  /** Returns the methods that were called since the last time, such as {@code Txn}. */
  List<String> drain() {
    List<String> methods = new ArrayList<>();
    requests.drainTo(methods);
    return methods;
  }

  /** Waits for a call of this method, and forgets the earlier ones. */
  void await(String method) throws InterruptedException {
    String called = "";
    while (!called.equals(method)) {
      called = requests.take();
    }
  }

  int watchesCreated() {
    return watches.get();
  }

  int keyWatchesCreated() {
    return keyWatches.get();
  }

  /** Counts the reads and watches of one key apart, because a slow machine makes any hold long. */
  int holderChecks() {
    return holderChecks.get();
  }

  private static boolean isHolderCheck(Object message) {
    return (message instanceof RangeRequest range
            && range.getRangeEnd().isEmpty()
            && !range.getKeysOnly())
        || (message instanceof WatchRequest watch
            && watch.hasCreateRequest()
            && watch.getCreateRequest().getRangeEnd().isEmpty());
  }

  /** The next transaction takes effect, but ends like one whose connection broke. */
  void loseNextTransactionResponse() {
    lostResponse.set(Status.UNAVAILABLE);
  }

  /** The same for the next revocation of a lease. */
  void loseNextRevocationResponse() {
    lostRevocation.set(Status.UNAVAILABLE);
  }

  /** Transactions take effect, but end with this status. */
  void replaceTransactionResponses(Status status) {
    everyResponse = status;
  }

  /** Transactions fail with this status and have no effect; null ends that. */
  void refuseTransactions(Status status) {
    refusal = status;
  }

  /** Holds back the next request for a watch; the result receives the task that sends it. */
  BlockingQueue<Runnable> delayNextWatch() {
    delayedWatches = new LinkedBlockingQueue<>();
    return delayedWatches;
  }

  /** Holds back the end of the next read; the result receives the task that ends it. */
  BlockingQueue<Runnable> delayNextReadResponse() {
    BlockingQueue<Runnable> delayed = new LinkedBlockingQueue<>();
    delayedRead.set(delayed);
    return delayed;
  }

  /** Like {@link #delayNextReadResponse}, for a transaction. */
  BlockingQueue<Runnable> delayNextTransactionResponse() {
    BlockingQueue<Runnable> delayed = new LinkedBlockingQueue<>();
    delayedTxn.set(delayed);
    return delayed;
  }

  /** The next read of a range of keys ends with this status. */
  void failNextRead(Status status) {
    readFailure.set(status);
  }

  boolean willFailRead() {
    return readFailure.get() != null;
  }

  private Status nextResponse() {
    Status lost = lostResponse.getAndSet(null);
    return lost != null ? lost : everyResponse;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    String name = method.getBareMethodName();
    if (name.equals("Ticket")) {
      return new OlderCluster().interceptCall(method, options, next);
    }
    Status refused = name.equals("Txn") ? refusal : null;
    Status lost = name.equals("Txn") && refused == null ? nextResponse() : refused;
    boolean reads = name.equals("Range");
    BlockingQueue<Runnable> delayedEnd =
        reads
            ? delayedRead.getAndSet(null)
            : name.equals("Txn") ? delayedTxn.getAndSet(null) : null;
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      private volatile Status replaced =
          name.equals("LeaseRevoke") ? lostRevocation.getAndSet(null) : lost;
      private long lastWatchId;

      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                Status ending = replaced == null ? status : replaced;
                if (delayedEnd == null) {
                  super.onClose(ending, trailers);
                } else {
                  delayedEnd.add(() -> super.onClose(ending, trailers));
                }
              }
            },
            headers);
      }

      @Override
      public void sendMessage(Q message) {
        if (message instanceof WatchRequest watch && watch.hasCreateRequest()) {
          if (watch.getCreateRequest().getWatchId() <= lastWatchId) { // only checks the stream
            super.sendMessage(message);
            return;
          }
          lastWatchId = watch.getCreateRequest().getWatchId();
        }
        if (message instanceof RangeRequest range && !range.getRangeEnd().isEmpty()) {
          replaced = readFailure.getAndSet(null);
        }
        if (isHolderCheck(message)) {
          holderChecks.incrementAndGet();
          if (message instanceof WatchRequest) {
            keyWatches.incrementAndGet();
          }
        } else if (method.getType() == MethodDescriptor.MethodType.UNARY
            && !name.equals("Status")
            && !name.equals("MemberList")) {
          requests.add(name);
        } else if (message instanceof WatchRequest watch && watch.hasCreateRequest()) {
          watches.incrementAndGet();
          BlockingQueue<Runnable> delayed = delayedWatches;
          delayedWatches = null;
          if (delayed != null) {
            delayed.add(() -> super.sendMessage(message));
            return;
          }
        }
        if (refused == null) {
          super.sendMessage(message);
        }
      }

      @Override
      public void halfClose() {
        if (refused == null) {
          super.halfClose();
        } else {
          cancel("refused by the test", null);
        }
      }
    };
  }
}
