package dev.balsa.server.api.calls;

import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.api.audit.AuditedClient;
import dev.balsa.server.state.auth.PeerCertificate;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;

/**
 * Runs steps on the event loop of a connection, where the responses of writes and of short
 * linearizable reads are made. Their buffers come from that thread's own cache and go back to it,
 * gRPC's queues have one user, and the apply thread goes on with the next command. The hand-over
 * costs nothing extra, because a response has to get to that thread anyway. Thread-safe. The number
 * of waiting steps is bounded by the streams that a connection may have open: a connection whose
 * event loop is behind is not read.
 */
public final class ReplyLoop {

  /** The loop of a connection; absent if the transport has no event loop of its own. */
  public static final Attributes.Key<ReplyLoop> ATTRIBUTE =
      Attributes.Key.create("dev.balsa.answer-loop");

  /**
   * Runs a step after a delay, or throws {@link RejectedExecutionException} if the event loop has
   * ended.
   */
  @FunctionalInterface
  public interface Scheduler {
    void set(Runnable step, long afterNanos);
  }

  private static final ReplyLoop NONE = withoutThread(ReplyLoop::refuse);

  private final Executor thread;
  private final BooleanSupplier isHere;
  private final Scheduler alarm;
  private final boolean hasThread;

  /** Created with the first write. */
  private volatile RequestSource source;

  /** Created with the first request in the audit log. */
  private volatile AuditedClient client;

  /**
   * The loop of a connection.
   *
   * @param thread runs tasks in order, or throws {@link RejectedExecutionException} if it has ended
   * @param isHere whether the current thread is that thread
   * @param alarm runs steps on that thread after a delay
   */
  public ReplyLoop(Executor thread, BooleanSupplier isHere, Scheduler alarm) {
    this(thread, isHere, alarm, true);
  }

  private ReplyLoop(Executor thread, BooleanSupplier isHere, Scheduler alarm, boolean hasThread) {
    this.hasThread = hasThread;
    this.thread = thread;
    this.isHere = isHere;
    this.alarm = alarm;
  }

  /**
   * A new loop for a connection of a transport that has no event loop of its own, so that the
   * connection can be told from others.
   */
  public static ReplyLoop withoutThread(Scheduler alarm) {
    return new ReplyLoop(Runnable::run, () -> true, alarm, false);
  }

  private static void refuse(Runnable step, long afterNanos) {
    throw new RejectedExecutionException("no event loop to schedule on");
  }

  public static ReplyLoop of(Attributes connection) {
    ReplyLoop loop = connection.get(ATTRIBUTE);
    return loop == null ? NONE : loop;
  }

  /** Whether {@link #run} passes steps to an event loop, instead of running them in the caller. */
  boolean hasThread() {
    return hasThread;
  }

  /** The source of the writes of a call on this loop, without a look-up in its attributes. */
  RequestSource sourceOf(ServerCall<?, ?> call) {
    RequestSource known = source;
    return known != null ? known : sourceOf(call.getAttributes());
  }

  /** The client of a call on this loop, without a look-up in its attributes. */
  AuditedClient clientOf(ServerCall<?, ?> call) {
    AuditedClient known = client;
    return known != null ? known : clientOf(call.getAttributes());
  }

  /**
   * The source of a connection's writes. Connections with the same certificate name, or without one
   * from the same address, count as one client.
   */
  static RequestSource sourceOf(Attributes connection) {
    ReplyLoop loop = of(connection);
    RequestSource known = loop.source;
    if (known == null) {
      SocketAddress address = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
      Object key = loop == NONE && address != null ? address : loop;
      String user = connection.get(PeerCertificate.COMMON_NAME);
      Object host = address instanceof InetSocketAddress inet ? inet.getAddress() : key;
      known = new RequestSource(key, user == null || user.isEmpty() ? host : user);
      if (loop != NONE) { // which several connections share
        loop.source = known;
      }
    }
    return known;
  }

  /** The client of a connection, for the audit log. */
  static AuditedClient clientOf(Attributes connection) {
    ReplyLoop loop = of(connection);
    AuditedClient known = loop.client;
    if (known == null) {
      known = AuditedClient.of(connection, loop::runAtEndOfTurn);
      if (loop != NONE) {
        loop.client = known;
      }
    }
    return known;
  }

  /** Whether the current thread is the event loop. */
  public boolean isHere() {
    return isHere.getAsBoolean();
  }

  /** Runs a step on the event loop; at once if this is that thread or if the loop has ended. */
  void run(Runnable step) {
    if (!isHere.getAsBoolean()) {
      try {
        thread.execute(step);
        return;
      } catch (RejectedExecutionException e) {
        // The client is gone and gets no response, but the call still has to end.
      }
    }
    step.run();
  }

  /**
   * Runs a step on the event loop after those that are due now; false if this is another thread or
   * the loop has ended, and the step will not run.
   */
  private boolean runAtEndOfTurn(Runnable step) {
    if (!isHere.getAsBoolean()) {
      return false;
    }
    try {
      thread.execute(step);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** Runs a step when the event loop has read all that has arrived; on other threads at once. */
  void runAfterReading(Runnable step) {
    if (!runAtEndOfTurn(step)) {
      step.run();
    }
  }

  /**
   * Runs a step on the event loop after a delay; false if there is no loop, and the step will not
   * run.
   */
  public boolean runLater(Runnable step, long afterNanos) {
    try {
      alarm.set(step, afterNanos);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }
}
