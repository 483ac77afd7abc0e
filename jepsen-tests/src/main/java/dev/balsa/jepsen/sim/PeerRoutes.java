package dev.balsa.jepsen.sim;

import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The URLs at which one process dials the other members. As in the real transport, these are the
 * ones in its member list, and those that it has learned from callers or from the join list.
 */
final class PeerRoutes {

  private final Map<Long, List<String>> listed = new TreeMap<>();
  private final Map<Long, List<String>> learned = new TreeMap<>();

  void list(List<MemberInfo> members) {
    listed.clear();
    members.forEach(member -> listed.put(member.id(), member.peerUrls()));
  }

  void learn(long memberId, List<String> urls) {
    learned.put(memberId, urls);
  }

  boolean dials(long memberId, String url) {
    return listed.getOrDefault(memberId, List.of()).contains(url)
        || learned.getOrDefault(memberId, List.of()).contains(url);
  }

  void clear() {
    listed.clear();
    learned.clear();
  }
}
