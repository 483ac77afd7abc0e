package dev.balsa.server.member.hashes;

import dev.balsa.mvcc.HashKv;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.damage.HashTally;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Requests the hash of the key space at one revision from all other members in parallel, and
 * collects the answers. Members that do not answer are omitted and logged. Thread-safe.
 */
final class PeerHashRound {

  /**
   * The outcome of a round.
   *
   * @param others the answers by member id, also those that are not comparable
   */
  record Result(Map<Long, HashKv> others, HashTally tally) {

    /** The members whose newest revision is higher than that of this hash's member. */
    List<Long> aheadOf(HashKv hash) {
      return others.keySet().stream()
          .filter(id -> others.get(id).currentRevision() > hash.currentRevision())
          .toList();
    }
  }

  private static final Log LOG = Log.of(PeerHashRound.class);

  private final ClusterView cluster;
  private final HashKv mine;
  private final Consumer<Result> whenDone;

  // Guarded by this.
  private final Map<Long, HashKv> hashes = new TreeMap<>(Long::compareUnsigned);
  private final List<Long> witnesses = new ArrayList<>();
  private final List<Long> copies = new ArrayList<>();
  private int missing;

  private PeerHashRound(ClusterView cluster, HashKv mine, int members, Consumer<Result> whenDone) {
    this.cluster = cluster;
    this.mine = mine;
    this.missing = members;
    this.whenDone = whenDone;
  }

  /**
   * Sends the requests.
   *
   * @param mine this member's hash
   * @param whenDone called on the thread of the last answer
   */
  static void ask(PeerLink peers, MemberApi memberApi, HashKv mine, Consumer<Result> whenDone) {
    ClusterView cluster = memberApi.cluster();
    List<MemberInfo> others =
        cluster.members().stream().filter(member -> member.id() != cluster.memberId()).toList();
    PeerHashRound round = new PeerHashRound(cluster, mine, others.size() + 1, whenDone);
    for (MemberInfo other : others) {
      peers.hashKv(other.id(), mine.hashRevision(), round.new Answer(other));
    }
    round.noteOrigin(
        cluster.memberId(), memberApi.maintenance().damage().provenance().isIndependent());
    round.answered(cluster.memberId(), mine);
  }

  private synchronized void noteOrigin(long id, boolean independent) {
    (independent ? witnesses : copies).add(id);
  }

  private void answered(long id, HashKv hash) {
    Result result;
    synchronized (this) {
      if (hash != null) {
        hashes.put(id, hash);
      }
      if (--missing > 0) {
        return;
      }
      List<MemberInfo> members = cluster.members();
      HashTally tally =
          new HashTally(
              HashTally.groups(mine, hashes),
              members.stream().map(MemberInfo::id).toList(),
              members.stream().filter(each -> !each.learner()).map(MemberInfo::id).toList(),
              witnesses,
              copies);
      hashes.remove(cluster.memberId());
      result = new Result(hashes, tally);
    }
    whenDone.accept(result);
  }

  private final class Answer implements HashReply {
    private final MemberInfo from;

    Answer(MemberInfo from) {
      this.from = from;
    }

    @Override
    public void hash(HashKv hash) {
      answered(from.id(), hash);
    }

    @Override
    public void hash(HashKv hash, boolean independent) {
      noteOrigin(from.id(), independent);
      hash(hash);
    }

    @Override
    public void failed(EtcdError error) {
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
}
