package dev.balsa.server.member.leases;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.apply.LeaseReferences;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The leases that the leader's unapplied entries refer to. It decodes each entry once, which is
 * right for one term, in which the log only grows. Consensus thread only.
 */
final class UnappliedLeaseUses {

  /** The last entry that refers to each lease, in the order of those entries. */
  private final Map<Long, Long> lastUses = new LinkedHashMap<>();

  private long decodedIndex;

  /** Whether one of these entries may grant the lease, or attach a key to it. */
  boolean includes(long leaseId, List<Entry> unapplied) {
    long first = unapplied.isEmpty() ? Long.MAX_VALUE : unapplied.get(0).index();
    var oldest = lastUses.values().iterator();
    while (oldest.hasNext() && oldest.next() < first) {
      oldest.remove();
    }
    for (long at = Math.max(0, decodedIndex + 1 - first); at < unapplied.size(); at++) {
      decode(unapplied.get((int) at));
    }
    return lastUses.containsKey(leaseId);
  }

  private void decode(Entry entry) {
    decodedIndex = entry.index();
    if (entry.type() != EntryType.NORMAL) {
      return;
    }
    try {
      LeaseReferences.find(
          entry.data(),
          id -> {
            lastUses.remove(id);
            lastUses.put(id, entry.index());
          });
    } catch (IOException e) {
      throw new UncheckedIOException("an entry of the log is not a command", e);
    }
  }
}
