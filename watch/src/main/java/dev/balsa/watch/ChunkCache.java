package dev.balsa.watch;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The most recently used chunks of large revisions. A revision that fits is read once for all of
 * its watchers; a larger one is shared by those that read it at about the same pace. Thread-safe.
 */
final class ChunkCache {
  private static final long IDLE_MILLIS = 5_000;

  /** The heap of an entry and its chunk, without the contents of their arrays. */
  private static final int ENTRY_BYTES = 384;

  private record Key(ChunkReader.Selection selection, EventChunk.Position position) {}

  /** A thread that finds a chunk being read waits for it, instead of reading it too. */
  private static final class Entry {
    private EventChunk chunk;

    /** What the cache has counted for it; guarded by the cache. */
    long bytes;

    synchronized EventChunk load(Supplier<EventChunk> read) {
      if (chunk == null) {
        chunk = read.get();
      }
      return chunk;
    }
  }

  private final long maxBytes;
  private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private volatile long bytes;
  private boolean usedSinceTick;
  private long usedMillis;

  ChunkCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns a chunk, which this thread reads unless it is cached. */
  EventChunk get(ChunkReader reader, EventChunk.Position position) {
    Key key = new Key(reader.selection, position);
    Entry entry = entry(key);
    EventChunk chunk = entry.load(() -> reader.read(position));
    count(key, entry, ENTRY_BYTES + reader.selection.heapBytes() + chunk.heapBytes());
    return chunk;
  }

  private synchronized Entry entry(Key key) {
    usedSinceTick = true;
    return entries.computeIfAbsent(key, any -> new Entry());
  }

  private synchronized void count(Key key, Entry entry, long entryBytes) {
    if (entry.bytes == 0 && entries.get(key) == entry) {
      entry.bytes = entryBytes;
      long total = bytes + entryBytes;
      for (Iterator<Entry> eldest = entries.values().iterator(); total > maxBytes; ) {
        total -= eldest.next().bytes;
        eldest.remove();
      }
      bytes = total;
    }
  }

  long heapBytes() {
    return bytes;
  }

  /** Drops all chunks if none has been used for some seconds. */
  synchronized void tick(long nowMillis) {
    if (usedSinceTick) {
      usedSinceTick = false;
      usedMillis = nowMillis;
    } else if (nowMillis - usedMillis >= IDLE_MILLIS) {
      clear();
    }
  }

  synchronized void clear() {
    entries.clear();
    bytes = 0;
  }
}
