package dev.balsa.client;

import static dev.balsa.client.engine.connection.FailoverPolicy.NEVER;

import dev.balsa.api.StatusResponse;
import dev.balsa.api.WatchResponse;
import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.Endpoint;
import dev.balsa.client.engine.connection.FailoverClock;
import dev.balsa.client.engine.connection.FailoverPolicy.Health;
import dev.balsa.client.engine.connection.FailoverPolicy.Phase;
import dev.balsa.client.engine.connection.FailoverPolicy.Work;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells a quiet watch stream from a deaf one. Guarded by the monitor of {@link WatchStreamPool}.
 *
 * <p>Each check asks the stream for its revision, and another member for its status. The stream
 * then owes an answer with at least that member's revision: a frozen member gives none, and one
 * that is cut off from its peers stays behind. Members answer both questions by themselves, so idle
 * clients cause no work for the leader.
 *
 * <p>With one address, the status may come from the stream's own member. If it comes within a tick
 * and shows no new revision, it stands in for the stream in every second check. The other checks
 * keep proxies from ending the stream, and find a member whose apply thread hangs.
 */
final class WatchStreamCheck {

  private static final Pattern VERSION = Pattern.compile("3\\.([0-5])\\.(\\d{1,4}).*");

  /** Behind a proxy that balances each call, it takes a few to reach the stream's member. */
  private static final int MAX_VERSION_RETRIES = 20;

  private final Engine engine;
  private final FailoverClock clock;
  private final SharedWatchStream stream;
  private final Connection connection;
  private long checkedAt;
  private long waitingSince = NEVER;
  private long reached;
  private boolean asked;
  private boolean passed;

  /** Whether the status stands in for the stream in the latest check. */
  private boolean skipped;

  /** The member that serves the stream. Another call to its address may reach another one. */
  private volatile long memberId;

  // Written by the threads that receive a status.
  private final AtomicLong expected = new AtomicLong();
  private final AtomicInteger versionRetries = new AtomicInteger();
  private volatile String version;
  private volatile boolean statusRefused;

  /** When the stream's own member last reported that nothing was written. */
  private volatile long confirmedAt = NEVER;

  WatchStreamCheck(Engine engine, SharedWatchStream stream, Connection connection) {
    this.engine = engine;
    this.stream = stream;
    this.connection = connection;
    clock = engine.endpoints().clock();
    checkedAt = clock.now();
  }

  /** Whether the stream has answered a check. */
  boolean hasPassed() {
    return passed;
  }

  /** Returns the highest revision that the server has reported. */
  long reached() {
    return reached;
  }

  /** Returns false while the server's version is unknown; {@link #askMembers} finds it out. */
  boolean hasProgress() {
    String known = version == null ? connection.version().of(memberId) : null;
    if (known != null) {
      version = known;
    }
    return hasReliableProgress(version);
  }

  /** Whether {@link #hasProgress} will stay false. */
  boolean lacksProgress() {
    return !hasProgress()
        && (version != null || statusRefused || versionRetries.get() > MAX_VERSION_RETRIES);
  }

  /**
   * Notes a response.
   *
   * @param forWatch whether it is for a watch, as opposed to the answer to a check
   */
  void received(WatchResponse response, boolean forWatch) {
    long revision = response.getHeader().getRevision();
    if (forWatch || revision > reached) {
      waitingSince = NEVER;
    }
    reached = Math.max(reached, revision);
    memberId = response.getHeader().getMemberId();
    passed |= !forWatch;
    asked = false;
  }

  /** Asks what is due, and reports a wait. Returns whether {@link #askMembers} has to follow. */
  boolean tick() {
    boolean confirmed = confirmedAt == checkedAt;
    boolean owed = asked || reached < expected.get() || (skipped && !confirmed);
    if (!owed && !stream.isCreating() && !isLeftBehind()) {
      waitingSince = NEVER;
    }
    boolean due = clock.since(checkedAt) >= clock.policy().streamCheckInterval();
    if (due) {
      skipped = confirmed && !skipped && !owed && isOnlyConnection();
      checkedAt = clock.now();
    }
    clock.wakeAt(checkedAt + clock.policy().streamCheckInterval());
    if ((due && !skipped) || (owed && connection.health().state() != Health.SUSPECT)) {
      ask(due || skipped);
    }
    if (due || owed || stream.isCreating() || isLeftBehind()) {
      waitingSince = waitingSince == NEVER ? clock.now() : waitingSince;
      connection.health().awaits(waitingSince, 0);
    }
    return due && !statusRefused;
  }

  private void ask(boolean due) {
    if (version == null && connection.phase() != Phase.OPEN) {
      version = connection.version().of(memberId);
    }
    boolean first = !asked;
    asked = true;
    skipped = false;
    if (first && stream.usesClientsIds() && answersProgressAtOnce(version)) {
      stream.askForUnorderedProgress(); // unlike a create request, it needs no valid token
    } else {
      // A server may leave a progress request unanswered, so the second question is another one.
      stream.askForRevision(first && due && hasReliableProgress(version), reached);
    }
  }

  private boolean isOnlyConnection() {
    return engine.endpoints().size() == 1
        && !connection.endpoint().isInProcess()
        && connection.isHealthy();
  }

  /** Whether the client has given the stream's connection up for a better one. */
  private boolean isLeftBehind() {
    return engine.settings().requireLeader()
        && connection.phase() == Phase.REPLACED
        && connection.health().state() == Health.SUSPECT;
  }

  /** Whether the policy moves the stream, which is the last of this many in a row. */
  boolean isStranded(int copies) {
    if (stream.isVerifying() && connection.health().leadsToSeveralMembers()) {
      return false; // the reads of that check take other paths, and fail over by themselves
    }
    return waitingSince != NEVER
        && (asked || stream.isCreating() || reached < expected.get() || isLeftBehind())
        && connection.health().strands(Work.STREAM, waitingSince, copies, false, 0);
  }

  /** Follows the stream's first response. The caller does not hold the monitor. */
  void opened() {
    if (connection.version().takeQuery()) {
      var unused = engine.status(connection.endpoint()).thenAccept(connection.version()::learn);
    }
  }

  /** Sends the status requests of a check. The caller does not hold the monitor. */
  void askMembers() {
    // After a GOAWAY, the stream stays on its connection, and a newer one leads to the same member.
    Connection own = connection.endpoint().connection();
    Connection other = engine.settings().requireLeader() ? engine.endpoints().pick(own) : null;
    if (other != null) {
      askForStatus(other.endpoint());
    }
    if (version == null && (other == null || other.endpoint() != connection.endpoint())) {
      askForStatus(connection.endpoint());
    }
  }

  private void askForStatus(Endpoint member) {
    var unused =
        engine.status(member).whenComplete((status, failure) -> learn(member, status, failure));
  }

  private void learn(Endpoint member, StatusResponse status, Throwable failure) {
    if (status == null) {
      statusRefused = Failure.hasKind(failure, Kind.NOT_ALLOWED);
      return;
    }
    boolean own = status.getHeader().getMemberId() == memberId;
    if (own) {
      version = status.getVersion();
    } else if (version == null
        && member == connection.endpoint()
        && memberId != 0
        && versionRetries.incrementAndGet() <= MAX_VERSION_RETRIES) {
      askForStatus(member);
    }
    long revision = engine.settings().requireLeader() ? status.getHeader().getRevision() : 0;
    if (expected.getAndAccumulate(revision, Math::max) < revision) {
      clock.wake();
    } else if (own && member == connection.endpoint()) {
      confirmedAt = clock.now();
    }
  }

  /**
   * Whether a server's answer to a progress request cannot overtake events, which would be lost.
   *
   * @param version null if unknown
   */
  static boolean hasReliableProgress(String version) {
    return version != null && !version.isEmpty() && !isBefore(version, 31, 13);
  }

  /** Whether a server answers every progress request, even ahead of events. */
  private static boolean answersProgressAtOnce(String version) {
    return version != null && !isBefore(version, 0, 0) && isBefore(version, 25, 8);
  }

  /** Whether a version lacks a change that came with these patch releases of etcd 3.4 and 3.5. */
  private static boolean isBefore(String version, int patchOf34, int patchOf35) {
    Matcher old = VERSION.matcher(version);
    return old.matches()
        && switch (old.group(1)) {
          case "4" -> Integer.parseInt(old.group(2)) < patchOf34;
          case "5" -> Integer.parseInt(old.group(2)) < patchOf35;
          default -> true;
        };
  }
}
