package dev.balsa.server.etcdcompat.peer;

import dev.balsa.mvcc.HashKv;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the hash of this member's data with the other members once a minute, because the other
 * members may not check. If this member differs from more than half of them, it leaves the cluster.
 * Members that do not answer count as agreeing, so that a single damaged member stops no other.
 *
 * <pre>
 *   own hash at the current revision  -&gt;  request the hash there from all others
 *   another compact revision          -&gt;  not comparable: check again next time
 *   another hash                      -&gt;  request both again; two in a row count
 * </pre>
 */
final class PeerHashCheck {

  private static final long INTERVAL_NANOS = 60_000_000_000L;

  /**
   * Minimum pause as a multiple of the time that a hash takes: hashing reads the whole store, so on
   * a large one it must not use more than about a twentieth of the time.
   */
  private static final long PAUSE_FACTOR = 20;

  private static final Log LOG = Log.of(PeerHashCheck.class);

  private final EtcdLink link;

  /** When the next comparison is due; written by the thread that ends one. */
  private volatile long nextNanos;

  private volatile boolean running;

  PeerHashCheck(EtcdLink link, long nowNanos) {
    this.link = link;
    this.nextNanos = nowNanos + INTERVAL_NANOS;
  }

  /** Called on each tick. */
  void tick(long nowNanos) {
    if (!running && nowNanos - nextNanos >= 0) {
      running = true;
      link.host().hashKv(0, HashReply.of(own -> compare(own, nowNanos), error -> end(nowNanos)));
    }
  }

  private void end(long beganNanos) {
    long now = link.environment().clock().nanoTime();
    nextNanos = now + Math.max(INTERVAL_NANOS, PAUSE_FACTOR * (now - beganNanos));
    running = false;
  }

  private void compare(HashKv own, long beganNanos) {
    List<EtcdPeer> all = List.copyOf(link.peers());
    List<EtcdPeer> connected = all.stream().filter(EtcdPeer::isConnected).toList();
    Round round = new Round(own, all.size(), connected.size());
    connected.forEach(round::ask);
    end(beganNanos);
  }

  private static boolean differ(HashKv own, HashKv theirs) {
    return own.compactRevision() == theirs.compactRevision() && own.hash() != theirs.hash();
  }

  /** One comparison: judged when every connected member has answered or failed to. */
  private final class Round {
    private final HashKv own;
    private final int peers;

    // Guarded by this.
    private int waiting;
    private final List<String> differences = new ArrayList<>();

    Round(HashKv own, int peers, int connected) {
      this.own = own;
      this.peers = peers;
      this.waiting = connected;
    }

    void ask(EtcdPeer peer) {
      link.hashKv(
          peer.id(),
          own.hashRevision(),
          HashReply.of(theirs -> judge(peer, theirs), error -> failed(peer, error)));
    }

    private void judge(EtcdPeer peer, HashKv theirs) {
      if (!differ(own, theirs)) {
        ended(null);
        return;
      }
      // A compaction may have run between the two hashes, so both members are asked again.
      link.host()
          .hashKv(
              own.hashRevision(),
              HashReply.of(
                  again ->
                      link.hashKv(
                          peer.id(),
                          own.hashRevision(),
                          HashReply.of(
                              theirsAgain -> conclude(peer, again, theirsAgain),
                              error -> failed(peer, error))),
                  error -> failed(peer, error)));
    }

    private void conclude(EtcdPeer peer, HashKv again, HashKv theirs) {
      ended(
          differ(again, theirs)
              ? "at revision %d member %s has the hash %d, and this one %d"
                  .formatted(
                      again.hashRevision(),
                      hex(peer.id()),
                      Integer.toUnsignedLong(theirs.hash()),
                      Integer.toUnsignedLong(again.hash()))
              : null);
    }

    private void failed(EtcdPeer peer, EtcdError error) {
      LOG.debug("failed to get hash from peer", "remote-peer-id", hex(peer.id()), "error", error);
      ended(null);
    }

    private synchronized void ended(String difference) {
      if (difference != null) {
        differences.add(difference);
      }
      if (--waiting > 0 || differences.isEmpty()) {
        return;
      }
      if (differences.size() > peers - differences.size()) {
        link.host().onDataMismatch(differences.get(0));
      } else {
        LOG.error("peer's data differs from the majority", "difference", differences.get(0));
      }
    }
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }
}
