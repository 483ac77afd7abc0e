package dev.balsa.server.member.damage;

import dev.balsa.mvcc.HashKv;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The members of one comparison, grouped by their hash.
 *
 * <p>A member that was filled from another repeats that one's hash, right or wrong. So only
 * witnesses count for a majority: members whose data are known to be independent of the others'.
 *
 * @param members all members, also those without a comparable hash
 * @param copies members that say that they are no witnesses; older releases say neither
 */
public record HashTally(
    List<List<Long>> groups,
    List<Long> members,
    List<Long> voters,
    List<Long> witnesses,
    List<Long> copies) {

  /** Groups members by hash, and leaves out those whose hash covers other revisions. */
  public static List<List<Long>> groups(HashKv reference, Map<Long, HashKv> hashes) {
    Map<Integer, List<Long>> byHash = new TreeMap<>();
    hashes.forEach(
        (id, hash) -> {
          if (hash.compactRevision() == reference.compactRevision()
              && hash.hashRevision() == reference.hashRevision()) {
            byHash.computeIfAbsent(hash.hash(), any -> new ArrayList<>()).add(id);
          }
        });
    return List.copyOf(byHash.values());
  }

  /** This tally with members that agree with no other, whatever their hash. */
  public HashTally isolating(Collection<Long> ids) {
    Stream<List<Long>> rest =
        groups.stream()
            .map(group -> group.stream().filter(id -> !ids.contains(id)).toList())
            .filter(group -> !group.isEmpty());
    return new HashTally(
        Stream.concat(rest, ids.stream().map(List::of)).toList(),
        members,
        voters,
        witnesses,
        copies);
  }

  /** The members that have given a comparable hash. */
  public List<Long> compared() {
    return groups.stream().flatMap(Collection::stream).toList();
  }

  /** Whether there is more than one hash. */
  public boolean differs() {
    return groups.size() > 1;
  }

  /** Whether every member has the same hash. An absent observer may have the last right value. */
  public boolean isUnanimous() {
    return !differs() && compared().containsAll(members);
  }

  /** Whether witnesses that are a majority of the voters have one hash. */
  public boolean hasMajority() {
    return groups.stream().anyMatch(this::isMajority);
  }

  /** The word of a single voter is not enough against its observer. */
  private boolean isMajority(List<Long> group) {
    List<Long> independent = group.stream().filter(witnesses::contains).toList();
    return independent.size() > 1
        && independent.stream().filter(voters::contains).count() > voters.size() / 2;
  }

  /** The members outside the majority; all of them if there is none. */
  public List<Long> outsiders() {
    return groups.stream().filter(group -> !isMajority(group)).flatMap(Collection::stream).toList();
  }
}
