package dev.balsa.client.engine.connection;

import static dev.balsa.client.engine.connection.FailoverPolicy.NEVER;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.balsa.client.engine.connection.FailoverPolicy.Health;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Keeps a client with several endpoints in one cluster. Thread-safe.
 *
 * <ol>
 *   <li>Each new connection is asked for its cluster, and takes work when it has named the
 *       client's. One that cannot tell takes work only while no connection can.
 *   <li>A new client waits briefly for all servers that it is connected to, and for no other.
 *   <li>While their {@link MemberLists} differ, no further connection takes work. They are asked
 *       until they agree, or have proved to be those of different clusters.
 *   <li>While connections name different clusters, they are asked again and again. Requests fail as
 *       long as two clusters keep answering.
 *   <li>A cluster no longer counts when its connections have ended, or it has not answered for
 *       longer than an election takes. If only another one is left, that has replaced it.
 * </ol>
 */
final class IdentityCheck {

  /** A cluster that elects a leader usually answers again within this time. */
  private static final long ELECTION_MILLIS = 5_000;

  /** The log is for clients that only watch. A command has ended by then, with the same text. */
  private static final long LOG_AFTER_MILLIS = 1_000;

  private final Probes probes;
  private final FailoverClock clock;
  private final Executor timer;
  private final Consumer<ClusterIdentity> onAnswer;
  private final Runnable onChange;

  private volatile Failure conflict;

  /** The cluster that the client uses; null until it is known. */
  @GuardedBy("this")
  private ClusterIdentity home;

  @GuardedBy("this")
  private long firstAnswerAt = NEVER;

  @GuardedBy("this")
  private long disputedAt = NEVER;

  @GuardedBy("this")
  private boolean logged;

  /** How long a new client also waits for the endpoints that are still connecting. */
  @GuardedBy("this")
  private long connectMillis;

  /**
   * @param onAnswer learns of the cluster that the client uses, before any work is sent there
   * @param onChange runs on the timer when {@link #select} has to be called
   */
  IdentityCheck(
      Probes probes, Executor timer, Consumer<ClusterIdentity> onAnswer, Runnable onChange) {
    this.probes = probes;
    clock = probes.clock();
    this.timer = timer;
    this.onAnswer = onAnswer;
    this.onChange = onChange;
  }

  /** Why requests fail; null unless two clusters answer. */
  Failure conflict() {
    return conflict;
  }

  /** Makes a client that has sent nothing yet wait for all its endpoints, up to this long. */
  synchronized void awaitConnections(long millis) {
    connectMillis = millis;
    home = null;
  }

  /** Forgets everything, for a client with one endpoint. */
  synchronized void reset() {
    home = null;
    firstAnswerAt = NEVER;
    endDispute();
  }

  /**
   * Returns the connections that may take work.
   *
   * @param connecting whether the first attempt to connect to some endpoint is under way
   */
  synchronized List<Connection> select(List<Connection> open, boolean connecting) {
    List<Connection> named = dropSilent(open);
    if (named.isEmpty()) {
      endDispute();
      return open.stream().allMatch(IdentityCheck::cannotTell) ? open : List.of();
    }
    firstAnswerAt = firstAnswerAt == NEVER ? clock.now() : firstAnswerAt;
    if (differ(named)) {
      dispute(named);
    } else if (home == null && awaitsOthers(open, connecting)) {
      clock.wake();
    } else {
      endDispute();
      if (admit(named)) {
        settle(named);
      }
    }
    ClusterIdentity used = home;
    return named.stream()
        .filter(each -> each.cluster().admitted)
        .filter(each -> used != null && !used.differsFrom(each.cluster().identity))
        .toList();
  }

  private static boolean cannotTell(Connection connection) {
    return connection.cluster().refused || connection.health().state() == Health.SUSPECT;
  }

  /** Returns the connections whose answers count. */
  @GuardedBy("this")
  private List<Connection> dropSilent(List<Connection> open) {
    List<Connection> named = new ArrayList<>();
    for (Connection each : open) {
      MemberCluster known = each.cluster();
      if (disputedAt != NEVER
          && clock.since(Math.max(known.answeredAt, disputedAt))
              > Math.max(ELECTION_MILLIS, 2 * clock.policy().silenceLimit())) {
        known.identity = null;
        known.admitted = false;
      }
      if (known.identity != null) {
        named.add(each);
      }
    }
    return named;
  }

  private static boolean differ(List<Connection> named) {
    for (Connection one : named) {
      for (Connection other : named) {
        if (one.cluster().differsFrom(other.cluster())) {
          return true;
        }
      }
    }
    return false;
  }

  @GuardedBy("this")
  private boolean awaitsOthers(List<Connection> open, boolean connecting) {
    long waited = clock.since(firstAnswerAt);
    return (connecting && waited < connectMillis)
        || (waited < Math.max(connectMillis, clock.policy().lateAfter())
            && open.stream()
                .anyMatch(each -> each.cluster().identity == null && !cannotTell(each)));
  }

  /**
   * Returns whether the member lists agree. A connection that cannot answer holds up no other: its
   * list may be from before an ordinary change, or from the lost side of a recovery.
   */
  private static boolean admit(List<Connection> named) {
    List<MemberCluster> all = named.stream().map(Connection::cluster).toList();
    List<MemberCluster> answering =
        named.stream().filter(each -> !cannotTell(each)).map(Connection::cluster).toList();
    if (answering.stream().allMatch(each -> agrees(each, answering))) {
      if (!answering.isEmpty() || all.stream().noneMatch(each -> each.admitted)) {
        all.forEach(each -> each.admitted = agrees(each, answering));
      }
      return true;
    }
    MemberLists.Before known = listsOf(named);
    answering.forEach(each -> each.confirmAfter(known));
    return false;
  }

  private static boolean agrees(MemberCluster one, List<MemberCluster> others) {
    return others.stream().allMatch(other -> one.lists.agreesWith(other.lists));
  }

  private static MemberLists.Before listsOf(List<Connection> connections) {
    return MemberLists.Before.of(
        connections.stream()
            .map(Connection::cluster)
            .filter(each -> each.identity != null)
            .map(each -> each.lists)
            .toList());
  }

  @GuardedBy("this")
  private void settle(List<Connection> named) {
    ClusterIdentity before = home;
    for (Connection each : named) {
      home = each.cluster().identity.completedBy(home);
    }
    if (!home.equals(before)) {
      onAnswer.accept(home);
    }
  }

  /** An old answer proves nothing: a connection to a machine that has vanished looks sound. */
  @GuardedBy("this")
  private void dispute(List<Connection> named) {
    disputedAt = disputedAt == NEVER ? clock.now() : disputedAt;
    clock.wake();
    named.forEach(each -> each.cluster().reconfirm());
    long since = disputedAt - clock.policy().lateAfter();
    List<Connection> confirmed =
        named.stream().filter(each -> each.cluster().answeredAt >= since).toList();
    conflict = differ(confirmed) ? new Failure(Kind.UNAVAILABLE, describe(confirmed), null) : null;
    if (conflict != null && !logged && clock.since(disputedAt) >= LOG_AFTER_MILLIS) {
      logged = true;
      String text = conflict.getMessage();
      timer.execute(() -> System.getLogger(IdentityCheck.class.getName()).log(Level.ERROR, text));
    }
  }

  @GuardedBy("this")
  private void endDispute() {
    logged = false;
    disputedAt = NEVER;
    conflict = null;
  }

  private static String describe(List<Connection> named) {
    return named.stream()
        .map(
            each ->
                each.name()
                    + " ("
                    + each.cluster().identity
                    + each.cluster().lists.describe()
                    + ")")
        .sorted()
        .collect(
            Collectors.joining(
                ", ",
                "the endpoints lead to different clusters: ",
                "; remove the endpoints of the wrong cluster, or stop it"));
  }

  /** Tells the connections which queries wait on them. Called at each tick. */
  synchronized void reportWaits(List<Connection> open) {
    for (Connection each : open) {
      if (each.cluster().asking) {
        each.health().awaits(each.cluster().askedAt, 0);
      }
    }
  }

  /** Whether {@link #ask} would send something. */
  synchronized boolean hasQueries(List<Connection> open) {
    return open.stream().anyMatch(this::isDue);
  }

  /** An unhealthy connection is probed anyway. A first query leaves the login to a request. */
  private boolean isDue(Connection connection) {
    MemberCluster known = connection.cluster();
    return connection.isHealthy()
        && known.isDue(clock.now(), clock.policy().lateAfter())
        && (known.token != null || probes.token().get() != null);
  }

  /** Sends the queries that are due. The caller holds no monitor. */
  void ask(List<Connection> open) {
    for (Connection each : open) {
      String token = takeQuery(each);
      if (token != null) {
        MemberLists.Before before;
        synchronized (this) {
          before = listsOf(open);
        }
        new IdentityQuery(probes, each, outcome -> learn(each, outcome, before)).send(token);
      }
    }
  }

  /** Returns the token for a query; null if none is due. */
  private synchronized String takeQuery(Connection connection) {
    MemberCluster known = connection.cluster();
    String token = known.token != null ? known.token : probes.token().get();
    if (token == null || !isDue(connection)) {
      return null;
    }
    known.asked(clock.now());
    clock.wake();
    return token;
  }

  private void learn(
      Connection connection, IdentityQuery.Outcome outcome, MemberLists.Before before) {
    synchronized (this) {
      connection.cluster().learn(outcome, before, clock.now());
    }
    timer.execute(onChange);
  }
}
