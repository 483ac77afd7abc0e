package dev.balsa.client;

import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.StreamOpener;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.failure.RetryDecision.Advice;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.engine.settings.Backoff;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Keeps all leases of a client alive over one stream, and moves to another server when the stream
 * ends or the server is silent. Its monitor also guards the stream.
 */
final class LeaseRenewer extends StreamOpener {

  private static final long CLOCK_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** After a smaller jump of the wall clock, leases are renewed at their usual time. */
  private static final long JUMP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Set<Lease> leases = new LinkedHashSet<>();
  private final List<Request> requests = new ArrayList<>();
  private final AtomicReference<Timestamp> lastReading;
  private final LeaseWatchdog watchdog;
  private KeepAliveStream stream;
  private volatile BalsaException lastFailure;
  private boolean closed;

  /** How often the policy has moved the stream since the last response. */
  private int moves;

  /** Null while there are no leases, and no requests for one. */
  private ClientTimer.Alarm clockCheck;

  private volatile Timestamp lastClockCheck;

  LeaseRenewer(Engine engine) {
    super(engine, new Backoff(Duration.ofMillis(50), Duration.ofMillis(500)));
    lastReading = new AtomicReference<>(Timestamp.first(engine.environment()));
    watchdog = new LeaseWatchdog(engine);
  }

  Timestamp now() {
    return lastReading.updateAndGet(last -> last.next(engine.environment()));
  }

  /** Sends a request for a lease, and checks the clocks for as long as it is under way. */
  Reply<Lease> request(Function<Timestamp, Reply<Lease>> send) {
    Request request = new Request();
    try {
      synchronized (this) {
        startClockCheck();
        if (!closed) {
          requests.add(request);
        }
      }
      request.reply = send.apply(now());
      return request.reply;
    } finally {
      request.sending = false;
    }
  }

  /**
   * Registered first, because a lack of memory after sending would leave a lease without an owner.
   */
  private static final class Request {
    private volatile boolean sending = true;
    private volatile Reply<Lease> reply;

    private boolean isOver() {
      return !sending && (reply == null || reply.isDone());
    }
  }

  BalsaException lastFailure() {
    return lastFailure;
  }

  synchronized void add(Lease lease) {
    if (!closed && !lease.hasEnded()) {
      leases.add(lease);
      watchdog.add(lease.watched);
      startClockCheck();
    }
  }

  private void startClockCheck() {
    if (!closed && clockCheck == null) {
      lastClockCheck = now();
      clockCheck = engine.timer().every(CLOCK_CHECK_NANOS, this::checkClocks);
    }
  }

  private synchronized void stopClockCheckIfIdle() {
    requests.removeIf(Request::isOver);
    if (leases.isEmpty() && requests.isEmpty() && clockCheck != null) {
      clockCheck.cancel();
      clockCheck = null;
    }
  }

  synchronized void remove(Lease lease) {
    leases.remove(lease);
    watchdog.remove(lease.watched);
    if (leases.isEmpty()) {
      abandonStream("no leases left to renew");
    }
  }

  private void abandonStream(String reason) {
    if (stream != null) {
      stream.abandon(reason);
      stream = null;
    }
  }

  /** The alarms of the leases do not count the time for which the machine has slept. */
  private void checkClocks() {
    Timestamp now = now();
    if (now.setBackNanos() != lastClockCheck.setBackNanos()) {
      allLeases().forEach(Lease::wallClockWentBack);
    }
    if (Math.abs(now.jumpNanosSince(lastClockCheck)) > JUMP_NANOS) {
      allLeases().forEach(Lease::wallClockJumped);
    }
    lastClockCheck = now;
    stopClockCheckIfIdle();
  }

  synchronized List<Lease> allLeases() {
    return List.copyOf(leases);
  }

  /** Renews a lease; on another server if the current one has not responded for too long. */
  void renew(Lease lease) {
    locked(
        () -> {
          if (closed || !leases.contains(lease)) {
            return;
          }
          Recovery.guard(LeaseRenewer::send, this, lease, restart);
        });
  }

  private void send(Lease lease) {
    if (stream != null && stream.isOverdue(lease.retryNanos())) {
      leaveSilentStream(); // a short lease cannot wait for the policy
    }
    if (stream == null) {
      openIfNeeded();
    } else {
      stream.renew(lease);
    }
  }

  private void leaveSilentStream() {
    KeepAliveStream silent = stream;
    stream = null;
    avoid(silent.connection());
    silent.connection().health().doubt();
    lastFailure = new UnavailableException("no response from " + silent.connection().name(), null);
    silent.finish();
  }

  @Override
  public synchronized void reportWaits() {
    if (stream != null) {
      stream.reportWait();
    }
  }

  @Override
  public void failOver() {
    locked(
        () -> {
          if (stream != null && stream.isStranded(1 + moves)) {
            moves++;
            Recovery.guard(LeaseRenewer::leaveSilentStream, this, restart);
            openIfNeeded();
          }
        });
  }

  @Override
  protected boolean needsStream() {
    return !closed && !leases.isEmpty() && stream == null;
  }

  @Override
  protected void discardStreams(Failure failure) {
    BalsaException cause = Failures.toException(failure);
    lastFailure = cause;
    abandonStream(cause.getMessage());
  }

  @Override
  protected String token() {
    return engine.tokens().currentOrSuspect();
  }

  @Override
  protected Connection select(Connection avoid) {
    return engine.endpoints().pick(avoid);
  }

  @Override
  protected void open(Connection connection, String token) {
    stream = new KeepAliveStream(this, connection, token);
    stream.open();
    for (Lease each : new ArrayList<>(leases)) {
      if (stream != null) {
        stream.renew(each);
      }
    }
  }

  /** Resets the failures after a response. */
  void onResponse() {
    succeeded();
    moves = 0;
    lastFailure = null;
  }

  /** Handles an unexpected end of the stream. The caller holds the monitor. */
  void lost(KeepAliveStream ended, RetryDecision decision, Lease offender) {
    if (stream != ended) {
      return;
    }
    stream = null;
    failedOn(ended.connection());
    lastFailure = Failures.toException(decision.failure());
    if (decision.advice() == Advice.LOG_IN && engine.tokens().canLogIn()) {
      dropToken(ended.token());
    } else if (lastFailure instanceof NotAllowedException && offender != null) {
      offender.lose("permission to renew it was denied", lastFailure);
    } else {
      ended.connection().health().doubt();
    }
    reopen();
  }

  /**
   * Gives up the leases from before a restore. Even one that is in the backup may have lost keys,
   * or regained those of locks that were released.
   */
  void restored(RestoreDetector.Restore restore) {
    List<Lease> earlier;
    synchronized (this) {
      earlier = leases.stream().filter(each -> each.epoch() < restore.epoch()).toList();
      abandonStream("the cluster was restored");
    }
    BalsaException reason = new ClusterRestoredException(restore.reason(), null);
    earlier.forEach(each -> each.lose(restore.reason(), reason));
  }

  void close() {
    List<Lease> last;
    synchronized (this) {
      closed = true;
      watchdog.close();
      last = new ArrayList<>(leases);
      abandonStream("the client was closed");
    }
    last.forEach(each -> each.lose("the client was closed", null));
  }
}
