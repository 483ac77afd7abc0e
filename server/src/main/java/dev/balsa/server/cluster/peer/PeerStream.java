package dev.balsa.server.cluster.peer;

import dev.balsa.raft.Message;
import dev.balsa.server.cluster.peer.PeerMethods.Pong;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * A message stream to another member, either connected or waiting for the next connection attempt.
 *
 * <p>The node agent calls send and tick; the transport's threads drain the queue. Messages that the
 * transport cannot take yet wait in a bounded queue.
 *
 * <p>If its connection is being closed gracefully (HTTP/2's GOAWAY), the stream moves to a new one
 * without losing a message: once that is ready, it half-closes the call, and starts the next when
 * the other side has confirmed the end.
 */
@SuppressWarnings("ReferenceEquality")
final class PeerStream {

  /** Callbacks to the owner; called without a lock. */
  interface Listener {
    /** The other side has accepted the stream. */
    void connected();

    /** A ping was answered after the given time. */
    void answered(long nanos);

    /**
     * The stream has ended, or could not be opened.
     *
     * @param unsent queued messages that were not given to the transport
     */
    void broken(Status status, Metadata trailers, List<Message> unsent);
  }

  /** What has become of a message. */
  enum Outcome {
    /** It was sent or queued. */
    TAKEN,
    /** Its entries are on their way. If they are lost, the leader repeats them again. */
    REDUNDANT,
    DROPPED
  }

  /** Maximum backoff between connection attempts; it starts at one tick and doubles. */
  static final int MAX_BACKOFF_TICKS = 5;

  /**
   * Maximum backoff after a failed TLS handshake, which costs milliseconds of CPU time, and after
   * the other member has refused this one: an operator has to correct something first.
   */
  static final int MAX_REJECTED_BACKOFF_TICKS = 50;

  /**
   * Maximum factor by which the timeout for opening a stream may grow beyond that for silence on an
   * open one; each attempt that timed out doubles it. Without this, a machine so busy that a
   * handshake takes longer would never connect.
   */
  static final int MAX_OPEN_TIMEOUT_FACTOR = 4;

  /** Maximum number of queued messages. */
  static final int MAX_WAITING = 4_096;

  /**
   * Maximum size of the queued messages; a single larger message is accepted into an empty queue.
   */
  static final long MAX_WAITING_BYTES = 64L << 20;

  /** Pings that are sent in the time after which a silent stream counts as dead. */
  private static final int PINGS_PER_TIMEOUT = 5;

  private record Waiting(Message message, int bytes) {}

  /** Status of a stream that timed out; the other member may still be alive. */
  static final Status SILENT = Status.UNAVAILABLE.withDescription("peer stopped responding");

  /** Status of a reverse stream that ended because the other member can be dialled again. */
  static final Status MOVED = Status.UNAVAILABLE.withDescription("the member can be dialled again");

  private final List<ManagedChannel> channels;
  private final ReverseConnections reverse;
  private final MethodDescriptor<Message, Pong> method;
  private final Supplier<PeerHandshake> handshake;
  private final int pingTicks;
  private final int timeoutTicks;
  private final LongSupplier nanoTime;
  private final Listener listener;

  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private SentEntries sent = new SentEntries();
  private ClientCall<Message, Pong> call;

  /** Whether {@link #tick} has yet to start the call; until then no other thread may touch it. */
  private boolean starting;

  /** The newest call whose connection takes no more calls. */
  private volatile Events draining;

  /** Whether the call has sent its last message. */
  private boolean halfClosed;

  private int waitTicks;
  private int nextBackoffTicks = 1;

  /** Ticks since the stream was opened or last received anything. */
  private int silentTicks;

  /** Whether the other side has accepted the stream. */
  private boolean open;

  /**
   * Ticks since the stream was accepted. The backoff grows when streams repeatedly end soon after
   * that, because another process may be connecting with the same member id.
   */
  private int openTicks;

  /** The current timeout factor for opening the stream: 1, 2 or 4. */
  private int openTimeoutFactor = 1;

  private int untilPing;

  /** Unanswered pings, and when the first of them was sent. */
  private int unanswered;

  private long pingNanos;
  private boolean closed;

  /** Index of the channel in use, or of the last one used. */
  private int current;

  /**
   * The channel over a reverse connection, for a member that cannot be dialled; null until first
   * needed.
   */
  private ManagedChannel reverseChannel;

  /** Whether the reverse channel is in use. */
  private boolean isReverse;

  /** Whether a reverse connection was available at the last connection attempt. */
  private boolean wasOffered;

  /** Consecutive failed attempts to dial the other member while it could dial this one. */
  private int failedDials;

  PeerStream(
      List<ManagedChannel> channels,
      ReverseConnections reverse,
      MethodDescriptor<Message, Pong> method,
      Supplier<PeerHandshake> handshake,
      int timeoutTicks,
      LongSupplier nanoTime,
      Listener listener) {
    this.channels = List.copyOf(channels);
    this.reverse = reverse;
    this.method = method;
    this.handshake = handshake;
    this.pingTicks = Math.max(1, timeoutTicks / PINGS_PER_TIMEOUT);
    this.timeoutTicks = timeoutTicks;
    this.nanoTime = nanoTime;
    this.listener = listener;
  }

  /**
   * Reconnects when the backoff has passed, sends a ping after a period of silence, and closes the
   * connection after too long a silence.
   *
   * @return whether the connection was closed for silence
   */
  boolean tick() {
    Events old = draining;
    if (old != null && sendsOn(old) && old.channel.getState(true) == ConnectivityState.READY) {
      halfClose(old);
    }
    Events next;
    synchronized (this) {
      if (closed || channels.isEmpty()) {
        return false;
      }
      if (call != null) {
        return isSilentForTooLong();
      }
      if (--waitTicks > 0) {
        return false;
      }
      waitTicks = nextBackoffTicks;
      nextBackoffTicks = Math.min(MAX_REJECTED_BACKOFF_TICKS, 2 * nextBackoffTicks);
      chooseDirection();
      channel().resetConnectBackoff(); // this class has its own backoff
      next = newCall();
    }
    start(next);
    return false;
  }

  private synchronized Events newCall() {
    silentTicks = 0;
    halfClosed = false;
    open = false;
    unanswered = 0;
    sent = new SentEntries();
    untilPing = pingTicks;
    call = channel().newCall(method, CallOptions.DEFAULT);
    starting = true;
    return new Events(call, channel());
  }

  private void start(Events events) {
    ClientCall<Message, Pong> newCall = events.mine;
    newCall.start(events, handshake.get().toMetadata());
    newCall.request(1);
    if (!started(newCall)) {
      newCall.cancel("the stream ended while it was opened", null);
    }
  }

  private synchronized boolean sendsOn(Events events) {
    return call == events.mine && !halfClosed && !closed;
  }

  private synchronized void halfClose(Events events) {
    if (sendsOn(events)) {
      halfClosed = true;
      call.halfClose();
    }
  }

  /** Returns the successor of a call that has ended in order; null unless the stream is moving. */
  private synchronized Events successorOf(ClientCall<Message, Pong> old) {
    return call == old && !closed && halfClosed ? newCall() : null;
  }

  private boolean canSend() {
    return !halfClosed && call.isReady();
  }

  /** Sends what was queued while a call was started; false if the stream has ended meanwhile. */
  private synchronized boolean started(ClientCall<Message, Pong> newCall) {
    starting = false;
    drain(newCall);
    return !closed && call == newCall;
  }

  /**
   * Chooses between dialling and a reverse connection. The latter is used only if no address works
   * and the other member can dial this one.
   */
  private void chooseDirection() {
    wasOffered = reverse.isAvailable();
    isReverse = wasOffered && failedDials >= channels.size();
    if (isReverse && reverseChannel == null) {
      reverseChannel = reverse.open();
      isReverse = reverseChannel != null;
    }
  }

  /** Whether the current or last connection was opened by the other member. */
  synchronized boolean isReverse() {
    return isReverse;
  }

  /** Whether the other side has accepted the stream, and it has not ended. */
  synchronized boolean isOpen() {
    return call != null && open;
  }

  /** Ticks since the other side accepted the stream; 0 unless it is open. */
  synchronized int openTicks() {
    return isOpen() ? openTicks : 0;
  }

  /** Whether the stream has been silent for the given ticks, and for the time of two pings. */
  synchronized boolean isSilentFor(int ticks) {
    return silentTicks >= Math.max(ticks, 2 * pingTicks);
  }

  /** Index of the current or last dialled address. */
  synchronized int urlIndex() {
    return current;
  }

  /**
   * Selects the next address to try when checking whether the other member can be dialled again.
   */
  synchronized ManagedChannel nextToDial() {
    current = (current + 1) % channels.size();
    return channels.get(current);
  }

  /** Called when the other member can be dialled again; ends a reverse connection. */
  void redial() {
    synchronized (this) {
      if (!isReverse) {
        return;
      }
      failedDials = 0;
    }
    closeAsDead(MOVED);
  }

  private boolean isSilentForTooLong() {
    if (++silentTicks >= (open ? timeoutTicks : openTimeoutFactor * timeoutTicks)) {
      if (!open) {
        openTimeoutFactor = Math.min(MAX_OPEN_TIMEOUT_FACTOR, 2 * openTimeoutFactor);
      }
      return true;
    }
    if (open && ++openTicks == timeoutTicks) {
      nextBackoffTicks = 1;
    }
    if (--untilPing <= 0 && waiting.isEmpty() && canSend()) {
      untilPing = pingTicks;
      if (unanswered++ == 0) {
        pingNanos = nanoTime.getAsLong();
      }
      call.sendMessage(PeerMethods.PING);
    }
    return false;
  }

  /**
   * Closes the connection as dead: the operating system may take minutes to notice lost packets.
   * The next attempt opens a new one.
   */
  void closeAsDead() {
    closeAsDead(SILENT);
  }

  private void closeAsDead(Status status) {
    ClientCall<Message, Pong> dead;
    ManagedChannel channel;
    boolean cancels;
    List<Message> unsent;
    synchronized (this) {
      dead = call;
      cancels = !starting;
      channel = channel();
      unsent = dead == null ? null : ended(dead, status);
    }
    if (channel != null) {
      channel.enterIdle();
    }
    if (dead != null) {
      if (cancels) {
        dead.cancel(status.getDescription(), null);
      }
      if (unsent != null) {
        listener.broken(status, new Metadata(), unsent);
      }
    }
  }

  private synchronized void onActivity() {
    silentTicks = 0;
  }

  /**
   * Handles a pong. Returns the round-trip time, or -1 if it cannot be attributed, because only the
   * send time of the first outstanding ping is kept.
   */
  private synchronized long roundTripNanos(ClientCall<Message, Pong> from) {
    if (call != from || unanswered == 0) {
      return -1;
    }
    boolean first = unanswered == 1;
    unanswered--;
    return first ? nanoTime.getAsLong() - pingNanos : -1;
  }

  /** The channel in use; null if there is none. */
  synchronized ManagedChannel channel() {
    if (isReverse) {
      return reverseChannel;
    }
    return channels.isEmpty() ? null : channels.get(current);
  }

  /** Sends a message, or queues it. */
  synchronized Outcome send(Message message, int bytes) {
    if (call == null || closed) {
      return Outcome.DROPPED;
    }
    if (!starting && waiting.isEmpty() && canSend()) {
      sent.add(message);
      call.sendMessage(message);
      return Outcome.TAKEN;
    }
    if (sent.isRepeatedBy(message)) {
      return Outcome.REDUNDANT;
    }
    boolean fits =
        waiting.isEmpty()
            || (waiting.size() < MAX_WAITING && waitingBytes + bytes <= MAX_WAITING_BYTES);
    if (fits) {
      sent.add(message);
      waiting.add(new Waiting(message, bytes));
      waitingBytes += bytes;
    }
    return fits ? Outcome.TAKEN : Outcome.DROPPED;
  }

  private synchronized void drain(ClientCall<Message, Pong> ready) {
    silentTicks = 0; // the transport is writable again, so the other side has received data
    while (call == ready && !closed && !waiting.isEmpty() && canSend()) {
      Waiting next = waiting.poll();
      waitingBytes -= next.bytes();
      ready.sendMessage(next.message());
    }
  }

  private synchronized void accepted() {
    openTicks = 0;
    openTimeoutFactor = 1;
    failedDials = isReverse ? failedDials : 0;
    open = true;
  }

  /**
   * Handles the end of a stream and returns its unsent messages; null if the listener must not be
   * called.
   */
  private synchronized List<Message> ended(ClientCall<Message, Pong> which, Status status) {
    if (call != which) {
      return null;
    }
    boolean wasBrief = open && openTicks < timeoutTicks;
    if (!wasBrief && status.getCode() != Status.Code.FAILED_PRECONDITION && !isTlsFailure(status)) {
      waitTicks = Math.min(MAX_BACKOFF_TICKS, waitTicks);
      nextBackoffTicks = Math.min(MAX_BACKOFF_TICKS, nextBackoffTicks);
    }
    call = null;
    if (!isReverse) {
      current = (current + 1) % channels.size(); // try the next address
      failedDials += wasOffered && !open ? 1 : 0;
    } else if (!open) {
      failedDials = 0; // this way is no better: dial again
    }
    List<Message> unsent = waiting.stream().map(Waiting::message).toList();
    waiting.clear();
    waitingBytes = 0;
    return closed ? null : unsent;
  }

  private static boolean isTlsFailure(Status status) {
    Throwable cause = status.getCause();
    while (cause != null && !(cause instanceof SSLException)) {
      cause = cause.getCause();
    }
    return cause != null;
  }

  /** Ends the stream for good. */
  void close() {
    ClientCall<Message, Pong> last;
    synchronized (this) {
      closed = true;
      if (reverseChannel != null) {
        reverseChannel.shutdownNow();
      }
      last = starting ? null : call;
    }
    if (last != null) {
      last.cancel("this member stops", null);
    }
  }

  private final class Events extends ClientCall.Listener<Pong> {
    private final ClientCall<Message, Pong> mine;
    private final ManagedChannel channel;

    private Events(ClientCall<Message, Pong> mine, ManagedChannel channel) {
      this.mine = mine;
      this.channel = channel;
    }

    @Override
    public void onMessage(Pong pong) {
      onActivity();
      long nanos = roundTripNanos(mine);
      if (nanos >= 0) {
        listener.answered(nanos);
      }
      mine.request(1);
    }

    @Override
    public void onHeaders(Metadata headers) {
      onActivity();
      accepted();
      listener.connected();
      channel.notifyWhenStateChanged(ConnectivityState.READY, this::onChannelChanged);
    }

    /** Other states, such as that after a failed DNS lookup, leave the connection as it is. */
    private void onChannelChanged() {
      if (channel.getState(false) == ConnectivityState.IDLE) {
        draining = this;
      }
    }

    @Override
    public void onReady() {
      drain(mine);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      Events next = status.isOk() ? successorOf(mine) : null;
      if (next != null) {
        start(next);
        return;
      }
      List<Message> unsent = ended(mine, status);
      if (unsent != null) {
        listener.broken(status, trailers, unsent);
      }
    }
  }
}
