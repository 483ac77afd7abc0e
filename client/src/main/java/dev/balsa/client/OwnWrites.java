package dev.balsa.client;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The revision of a client's last write under each prefix that has a {@link MapCache}. A write
 * visits only the prefixes of its key. Thread-safe.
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

  /** Guarded by this. */
  private final NavigableMap<Bytes, LastWrite> prefixes = new TreeMap<>();

  synchronized void add(Bytes prefix) {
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
    for (Map.Entry<Bytes, LastWrite> each = prefixes.floorEntry(key); each != null; ) {
      Bytes prefix = each.getKey();
      if (key.startsWith(prefix)) {
        each.getValue().note(epoch, revision);
        each = prefixes.lowerEntry(prefix);
      } else { // any earlier prefix of the key also begins this one
        int common = 0;
        while (key.at(common) == prefix.at(common)) {
          common++;
        }
        each = prefixes.floorEntry(Bytes.from(key.toByteString().substring(0, common)));
      }
    }
  }

  /** Notes the deletion of all keys under a prefix. */
  synchronized void cleared(Bytes prefix, long epoch, long revision) {
    changed(prefix, epoch, revision);
    prefixes.tailMap(prefix, false).entrySet().stream()
        .takeWhile(each -> each.getKey().startsWith(prefix))
        .forEach(each -> each.getValue().note(epoch, revision));
  }
}
