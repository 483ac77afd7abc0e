package dev.balsa.server.member.maintenance;

import dev.balsa.mvcc.HashKv;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Requests the hash of the key space at one revision from all other members in parallel, and
 * collects the answers. Members that do not answer are omitted and logged. Thread-safe.
 */
final class PeerHashRound {

  private static final Log LOG = Log.of(PeerHashRound.class);

  private final TreeMap<Long, HashKv> hashes = new TreeMap<>(Long::compareUnsigned);
  private final Consumer<Map<Long, HashKv>> whenDone;
  private int missing;

  private PeerHashRound(int members, Consumer<Map<Long, HashKv>> whenDone) {
    this.missing = members;
    this.whenDone = whenDone;
  }

  /**
   * Sends the requests.
   *
   * @param cluster this member's view of the cluster
   * @param whenDone receives the answers by member id, on the thread of the last answer
   */
  static void ask(
      PeerLink peers, ClusterView cluster, long revision, Consumer<Map<Long, HashKv>> whenDone) {
    List<MemberInfo> others =
        cluster.members().stream().filter(member -> member.id() != cluster.memberId()).toList();
    PeerHashRound round = new PeerHashRound(others.size(), whenDone);
    if (others.isEmpty()) {
      whenDone.accept(Map.of());
    }
    for (MemberInfo other : others) {
      peers.hashKv(
          other.id(),
          revision,
          HashReply.of(
              hash -> round.answered(other.id(), hash), error -> round.failed(other, error)));
    }
  }

  private void answered(long id, HashKv hash) {
    Map<Long, HashKv> all;
    synchronized (this) {
      if (hash != null) {
        hashes.put(id, hash);
      }
      missing--;
      if (missing > 0) {
        return;
      }
      all = hashes;
    }
    whenDone.accept(all);
  }

  private void failed(MemberInfo from, EtcdError error) {
    LOG.warn(
        "failed to get the hash of a peer",
        "remote-peer-id",
        Long.toHexString(from.id()),
        "remote-peer-endpoints",
        String.join(",", from.peerUrls()),
        "error",
        error.text());
    answered(from.id(), null);
  }
}
