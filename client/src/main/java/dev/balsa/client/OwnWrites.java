package dev.balsa.client;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The revision of a client's last write under each prefix that has a {@link MapCache}. A write
 * looks up only the prefixes of its key. Thread-safe.
 */
final class OwnWrites {

  private static final class LastWrite {
    private int caches;
    private long epoch;
    private long revision;

    private void note(long restores, long at) {
      revision = epoch == restores ? Math.max(revision, at) : at;
      epoch = restores;
    }
  }

  // Guarded by this.
  private final Map<Bytes, LastWrite> prefixes = new LinkedHashMap<>();

  /** The lengths that prefixes have had. */
  private final BitSet lengths = new BitSet();

  synchronized void add(Bytes prefix) {
    lengths.set(prefix.size());
    prefixes.computeIfAbsent(prefix, any -> new LastWrite()).caches++;
  }

  synchronized void remove(Bytes prefix) {
    prefixes.computeIfPresent(prefix, (any, last) -> --last.caches == 0 ? null : last);
  }

  /** Returns 0 if there has been no write since this many restores were noticed. */
  synchronized long revision(Bytes prefix, long epoch) {
    LastWrite last = prefixes.get(prefix);
    return last != null && last.epoch == epoch ? last.revision : 0;
  }

  synchronized void changed(Bytes key, long epoch, long revision) {
    for (int n = lengths.nextSetBit(0); n >= 0 && n <= key.size(); n = lengths.nextSetBit(n + 1)) {
      LastWrite last = prefixes.get(Bytes.from(key.toByteString().substring(0, n)));
      if (last != null) {
        last.note(epoch, revision);
      }
    }
  }

  /** Notes the deletion of all keys under a prefix. */
  synchronized void cleared(Bytes prefix, long epoch, long revision) {
    changed(prefix, epoch, revision);
    prefixes.entrySet().stream()
        .filter(each -> each.getKey().startsWith(prefix))
        .forEach(each -> each.getValue().note(epoch, revision));
  }
}
