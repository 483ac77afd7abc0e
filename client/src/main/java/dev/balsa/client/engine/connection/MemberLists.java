package dev.balsa.client.engine.connection;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the member lists of one connection have shown. They tell the two sides of a {@code
 * --force-new-cluster} apart, in any release, although both have one {@link ClusterIdentity}.
 *
 * <p>Lists that differ prove nothing, because members come and go. But the lists are linearizable,
 * and the ID of a removed member never returns. So if three queries, each sent after the answer to
 * the one before, find a member listed, not listed and listed, two clusters have answered.
 *
 * @param members the IDs in the last list; empty if it is not known
 * @param removed those that its lists have lacked after some connection had listed them
 * @param revived those in the last list that some connection had found removed before
 */
record MemberLists(Set<Long> members, Set<Long> removed, Set<Long> revived) {

  static final MemberLists NONE = new MemberLists(Set.of(), Set.of(), Set.of());

  /** What all connections had shown when a query was sent. */
  record Before(Set<Long> listed, Set<Long> removed) {

    static Before of(Collection<MemberLists> all) {
      Set<Long> listed = new HashSet<>();
      Set<Long> removed = new HashSet<>();
      for (MemberLists each : all) {
        listed.addAll(each.members);
        removed.addAll(each.removed);
      }
      return new Before(Set.copyOf(listed), Set.copyOf(removed));
    }
  }

  /** Adds the answer to a query; an empty one tells nothing. */
  MemberLists with(Set<Long> answer, Before before) {
    if (answer.isEmpty()) {
      return NONE;
    }
    Set<Long> lacking = new HashSet<>(removed);
    lacking.addAll(before.listed());
    lacking.removeAll(answer);
    Set<Long> back = new HashSet<>(answer);
    back.retainAll(before.removed());
    return new MemberLists(answer, Set.copyOf(lacking), Set.copyOf(back));
  }

  /** Whether the last lists are the same, as far as they are known. */
  boolean agreesWith(MemberLists other) {
    return members.isEmpty() || other.members.isEmpty() || members.equals(other.members);
  }

  /** Whether this connection still lists a member that the other's cluster has removed. */
  boolean contradicts(MemberLists other) {
    return !Collections.disjoint(revived, other.removed);
  }

  /** Continues the text of a {@link ClusterIdentity}. */
  String describe() {
    return members.isEmpty()
        ? ""
        : members.stream()
            .map(Long::toHexString)
            .sorted()
            .collect(Collectors.joining(" ", ", members ", ""));
  }
}
