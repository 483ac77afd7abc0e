package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Follows changed addresses. Changing the member list takes a quorum, and a quorum takes the new
 * addresses; so members first dial each other where they have been found, and then each one updates
 * its own entry. Agent only.
 */
final class AddressBook {

  private static final Log LOG = Log.of(AddressBook.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * @param stored the URLs in the member list when the member was found
   */
  private record Move(List<String> stored, List<String> found) {}

  private final JoinContext context;
  private final Member member;
  private final ClusterView cluster;
  private final Map<Long, Move> moves = new TreeMap<>();
  private long nextUpdateNanos;

  AddressBook(JoinContext context, Member member) {
    this.context = context;
    this.member = member;
    this.cluster = member.api().cluster();
    this.nextUpdateNanos = context.now();
  }

  /** Notes where a member of this cluster says that it is. */
  void found(Peer peer) {
    long id = peer.getId();
    List<String> urls = List.copyOf(peer.getUrlsList());
    List<String> stored = stored(id);
    if (id == cluster.memberId() || stored.isEmpty()) {
      return;
    }
    if (member.peers().isConnected(id)) {
      // This may be a second process with a copy of the data; the one that works is kept.
      if (!same(stored, urls)) {
        moves.putIfAbsent(id, new Move(stored, urls));
      }
    } else if (same(stored, urls)) {
      forget(id);
    } else {
      Move move = new Move(stored, urls);
      if (!move.equals(moves.put(id, move))) {
        LOG.info(
            "found a member at a new address",
            "peer-id",
            Long.toHexString(id),
            "peer-urls",
            String.join(",", urls));
      }
      member.peers().redirect(id, urls);
    }
  }

  private void forget(long id) {
    if (moves.remove(id) != null) {
      member.peers().redirect(id, List.of());
    }
  }

  /** The members, with the newest URLs that are known. */
  List<Peer> members() {
    return cluster.members().stream()
        .map(
            each ->
                Peer.newBuilder()
                    .setId(each.id())
                    .setName(each.name())
                    .setVoter(!each.learner())
                    .addAllUrls(
                        moves.containsKey(each.id())
                            ? moves.get(each.id()).found()
                            : each.peerUrls())
                    .build())
        .toList();
  }

  void tick() {
    for (long id : List.copyOf(moves.keySet())) {
      if (!moves.get(id).stored().equals(stored(id))) {
        forget(id);
        context.driver().surveySoon();
      }
    }
    List<String> own = context.config().peerUrls();
    List<String> stored = stored(cluster.memberId());
    if (!stored.isEmpty()
        && !same(stored, own)
        && cluster.status().hasLeader()
        && cluster.autopilot().enabled()
        && context.now() - nextUpdateNanos >= 0) {
      nextUpdateNanos = context.now() + RETRY_NANOS;
      LOG.info(
          "updating this member's peer URLs in the member list: its address has changed",
          "stored",
          String.join(",", stored),
          "peer-urls",
          String.join(",", own));
      // The member list shows the outcome; until then the change is repeated.
      member
          .api()
          .membership()
          .changeMembers(new MemberChange.Relocate(cluster.memberId(), own), outcome -> {});
    }
  }

  private List<String> stored(long id) {
    return cluster.members().stream()
        .filter(each -> each.id() == id)
        .map(MemberInfo::peerUrls)
        .findFirst()
        .orElse(List.of());
  }

  private static boolean same(List<String> one, List<String> other) {
    return Set.copyOf(one).equals(Set.copyOf(other));
  }
}
