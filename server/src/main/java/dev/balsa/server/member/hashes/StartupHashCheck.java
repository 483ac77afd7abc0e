package dev.balsa.server.member.hashes;

import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.MvccException;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.damage.HashTally;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Compares a member's data with the other members once at startup, before it serves clients, so
 * that it does not start with different data. If the quorum needs the member, an alarm stops all
 * writes instead.
 */
public final class StartupHashCheck {

  private StartupHashCheck() {}

  /**
   * Compares a member's data with all reachable members, at its current revision.
   *
   * @return completes with the ids of the members whose data differ, or with none if this one may
   *     start; exceptionally if the member's own data cannot be read
   */
  public static CompletableFuture<List<Long>> of(MemberApi memberApi, PeerLink peers) {
    CompletableFuture<List<Long>> different = new CompletableFuture<>();
    boolean taken =
        memberApi
            .background()
            .execute(
                () -> {
                  try {
                    HashKv mine = memberApi.reads().view().hashKv(0);
                    PeerHashRound.ask(
                        peers,
                        memberApi,
                        mine,
                        result -> different.complete(conclude(memberApi, mine, result)));
                  } catch (MvccException e) {
                    different.completeExceptionally(e);
                  }
                });
    if (!taken) {
      different.completeExceptionally(EtcdError.REQUEST_TOO_MANY_REQUESTS.asException());
    }
    return different;
  }

  private static List<Long> conclude(
      MemberApi memberApi, HashKv mine, PeerHashRound.Result result) {
    List<Long> different = different(mine, result.others());
    HashTally tally = result.tally();
    if (DamagePolicy.refusesStart(tally, memberApi.cluster().memberId())) {
      return different;
    }
    DamagePolicy.toRaise(
            tally, memberApi.cluster().alarms(), tally.hasMajority() ? List.of() : different)
        .forEach(alarm -> CorruptAlarms.raise(memberApi, alarm));
    return List.of();
  }

  private static List<Long> different(HashKv mine, Map<Long, HashKv> others) {
    List<Long> different = new ArrayList<>();
    others.forEach(
        (id, hash) -> {
          if (CorruptionGuard.differ(mine, hash)) {
            CorruptionGuard.warn("found different hash values from remote peer", id, mine, hash);
            different.add(id);
          } else if (hash.compactRevision() != mine.compactRevision()) {
            CorruptionGuard.warn(
                "found different compact revision values from remote peer", id, mine, hash);
          }
        });
    return different;
  }
}
