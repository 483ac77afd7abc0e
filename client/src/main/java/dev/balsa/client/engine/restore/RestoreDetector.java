package dev.balsa.client.engine.restore;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.ResponseHeader;
import dev.balsa.client.engine.connection.ClusterIdentity;
import dev.balsa.client.engine.connection.Endpoint;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import dev.balsa.client.env.Recovery;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Detects that the cluster was restored from a backup or replaced. Thread-safe.
 *
 * <p>Four things prove that, and a lagging member causes none of them: another identity; a
 * linearizable response with a lower revision than the client had seen before it sent the request;
 * a key whose state at some revision differs from what the client saw there; and the return of a
 * key that the client has deleted from a queue. The last two find a restored cluster that has
 * already passed the client's revision, and the last one also after a compaction.
 *
 * <p>They prove it only because the client uses one cluster at a time: its endpoints give no work
 * to another one while that still answers.
 *
 * <p>Each detection starts a new epoch. Watches and leases belong to the epoch in which they began.
 */
public final class RestoreDetector {

  /** A client without streams confirms nothing, however often it loses contact. */
  private static final int MAX_UNCONFIRMED = 8;

  private final Executor timer;
  private final Reads reads;
  private final List<Consumer<Restore>> listeners = new CopyOnWriteArrayList<>();

  // Written under the monitor.
  private volatile Position position = new Position(0, 0, 0);
  private volatile KeyState latest;
  private volatile long contactLosses;

  /**
   * The latest state from before each loss of contact, until a server has confirmed it. No single
   * one is enough: an earlier one may be in the backup, and a later one from after the restore.
   */
  @GuardedBy("this")
  private final List<KeyState> unconfirmed = new ArrayList<>();

  /** Null unless the cluster has named it in this epoch. */
  @GuardedBy("this")
  private ClusterIdentity identity;

  /**
   * What the client has seen so far.
   *
   * @param epoch the number of restores detected
   * @param clusterId 0 if not known yet
   * @param revision the highest one in this epoch
   */
  public record Position(long epoch, long clusterId, long revision) {}

  /**
   * A detected restore.
   *
   * @param epoch the epoch that it starts
   */
  public record Restore(long epoch, String reason) {}

  /** Sends a read to one server. */
  public interface Reads {
    <Q, A> CompletableFuture<A> send(Endpoint server, MethodDescriptor<Q, A> method, Q request);
  }

  /** Creates a detector that has seen nothing. */
  public RestoreDetector(Executor timer, Reads reads) {
    this.timer = timer;
    this.reads = reads;
  }

  /** Adds a listener, which is called on the timer's thread. */
  public void onRestore(Consumer<Restore> listener) {
    listeners.add(listener);
  }

  public Position position() {
    return position;
  }

  public long epoch() {
    return position.epoch();
  }

  /**
   * Takes note of a response.
   *
   * @param before the position when the request was sent
   */
  public void observe(Position before, ResponseFacts facts) {
    if (!isKnown(before, facts)) {
      learn(before, facts);
    }
  }

  /** Takes note of the only cluster that answers the client's endpoints. */
  public synchronized void answeredBy(ClusterIdentity cluster) {
    if (identity != null && identity.differsFrom(cluster)) {
      restored(identity + " no longer answers, and " + cluster + " does");
    }
    identity = cluster.completedBy(identity);
  }

  /** Whether a response shows nothing new, as for most reads, which then need no lock. */
  private boolean isKnown(Position before, ResponseFacts facts) {
    Position now = position;
    KeyState known = latest;
    ResponseHeader header = facts.header();
    return header.getClusterId() == now.clusterId()
        && header.getRevision() <= now.revision()
        && !(facts.linearizable() && isBehind(header, before))
        && (facts.latest() == null
            || (known != null && facts.latest().revision() <= known.revision()));
  }

  private synchronized void learn(Position before, ResponseFacts facts) {
    ResponseHeader header = facts.header();
    if (before.epoch() != epoch() || header.getClusterId() == 0) {
      return;
    }
    if (position.clusterId() != 0 && position.clusterId() != header.getClusterId()) {
      restored(
          "the cluster ID has changed from %x to %x"
              .formatted(position.clusterId(), header.getClusterId()));
    } else if (facts.linearizable() && isBehind(header, before)) {
      restored("the revision went back from " + before.revision() + " to " + header.getRevision());
    }
    if (position.clusterId() == 0 || header.getRevision() > position.revision()) {
      position = new Position(epoch(), header.getClusterId(), header.getRevision());
    }
    KeyState state = facts.latest();
    if (state != null && (latest == null || state.revision() > latest.revision())) {
      latest = state;
    }
  }

  private static boolean isBehind(ResponseHeader header, Position seen) {
    return header.getRevision() > 0 && header.getRevision() < seen.revision();
  }

  /** How often a restore may have happened, whether or not the client can notice it. */
  public long contactLosses() {
    return contactLosses;
  }

  /** Notes that a restore may have happened, so that the next stream checks for it. */
  public synchronized void contactLost() {
    contactLosses = contactLosses + 1;
    if (latest != null && !unconfirmed.contains(latest)) {
      if (unconfirmed.size() == MAX_UNCONFIRMED) {
        unconfirmed.remove(1); // the first one may be the only one from before a restore
      }
      unconfirmed.add(latest);
    }
  }

  /**
   * Checks whether a server that has answered on a new stream continues the history that the client
   * knows. If it does not, a new epoch has begun when the result completes. The result is complete
   * at once unless there is a doubt, and fails if the server could not resolve the doubt in time.
   *
   * @param before the position when the stream was opened
   * @param readable a key to read if the client has not read any yet
   */
  public CompletableFuture<Void> verify(
      Endpoint server, Position before, ResponseHeader header, ByteString readable) {
    List<KeyState> expected;
    ByteString key;
    synchronized (this) {
      observe(before, new ResponseFacts(header, false, null));
      if (before.epoch() != epoch()) {
        return CompletableFuture.completedFuture(null);
      }
      expected = List.copyOf(unconfirmed);
      key = latest == null ? readable : latest.key();
    }
    // Only a linearizable read tells a lagging member from a restored one; observe() judges it.
    CompletableFuture<?> caughtUp =
        isBehind(header, before)
            ? read(server, RangeRequest.newBuilder().setKey(key).setCountOnly(true).build())
            : CompletableFuture.completedFuture(null);
    CompletableFuture<Void> checked = caughtUp.thenAccept(response -> {});
    for (KeyState each : expected) {
      checked = checked.thenCompose(done -> confirm(server, before, each));
    }
    return checked;
  }

  private CompletableFuture<Void> confirm(Endpoint server, Position before, KeyState expected) {
    return before.epoch() != epoch()
        ? CompletableFuture.completedFuture(null)
        : differs(server, expected).thenAccept(differs -> judge(before, expected, differs));
  }

  /** A key is also absent from a history that never had it, so a deletion takes two reads. */
  private CompletableFuture<Boolean> differs(Endpoint server, KeyState expected) {
    return read(server, expected.request())
        .thenCompose(
            found -> {
              if (found == null) {
                return read(server, expected.requestNow())
                    .thenApply(now -> now != null && expected.isUndoneIn(now));
              }
              return expected.matches(found) && expected.deleted()
                  ? read(server, expected.requestBefore())
                      .thenApply(earlier -> earlier != null && earlier.getCount() == 0)
                  : CompletableFuture.completedFuture(!expected.matches(found));
            });
  }

  /** Starts a new epoch because of what a caller has found, unless that of its search is over. */
  public synchronized void report(long searchedEpoch, String evidence) {
    if (searchedEpoch == epoch()) {
      restored(evidence);
    }
  }

  private CompletableFuture<RangeResponse> read(Endpoint server, RangeRequest request) {
    return read(server, KVGrpc.getRangeMethod(), request);
  }

  /** The result is null if the read is impossible, such as after a compaction. */
  public <Q, A> CompletableFuture<A> read(
      Endpoint server, MethodDescriptor<Q, A> method, Q request) {
    return reads
        .send(server, method, request)
        .exceptionallyCompose(
            failure ->
                Failure.hasKind(failure, Kind.INVALID)
                        || Failure.hasKind(failure, Kind.COMPACTED)
                        || Failure.hasKind(failure, Kind.NOT_ALLOWED)
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(failure));
  }

  private synchronized void judge(Position before, KeyState expected, boolean differs) {
    if (before.epoch() != epoch()) {
      return;
    }
    if (differs) {
      restored(
          "revision " + expected.revision() + " differs from the one that this client saw earlier");
    } else {
      unconfirmed.remove(expected);
    }
  }

  @GuardedBy("this")
  private void restored(String evidence) {
    Position next = new Position(epoch() + 1, 0, 0);
    String text = "the cluster was restored from a backup or replaced: " + evidence;
    Restore restore = new Restore(next.epoch(), text);
    Consumer<Runnable> later = timer::execute;
    Runnable report =
        () -> {
          listeners.forEach(each -> each.accept(restore));
          System.getLogger(RestoreDetector.class.getName()).log(System.Logger.Level.WARNING, text);
        };
    position = next;
    identity = null;
    latest = null;
    unconfirmed.clear();
    Recovery.run(later, report);
  }
}
