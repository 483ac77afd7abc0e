package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.StoredLog;
import dev.balsa.wal.EntryReader;
import dev.balsa.wal.LogSegments;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Serves members that lag from the log on disk. Node agent only; the disk is read in the
 * background, one part for each member at a time.
 */
final class CatchUpSender {

  private static final int PART_BYTES = 2 << 20;

  /** A member's reader is dropped after this many ticks without use. */
  private static final int IDLE_TICKS = 400;

  /** The reading for one member. */
  private static final class Feed {
    final EntryReader reader;

    /** The index that the member wanted last. The reader cannot go back from there. */
    long position;

    final long firstPosition;

    /** Read but not sent. */
    List<Entry> waiting = List.of();

    boolean reading;
    long usedAtTick;

    Feed(EntryReader reader, long position) {
      this.reader = reader;
      this.position = position;
      this.firstPosition = position;
    }
  }

  private final StoredLog stored;
  private final Supplier<LogSegments> segments;
  private final NodeEnvironment environment;
  private final NodeInbox<?> inbox;
  private final NodeListener listener;
  private final TreeMap<Long, Feed> feeds = new TreeMap<>();

  private long firstKept = Long.MAX_VALUE;

  /** Entries before this one could not be read, or are withheld. */
  private long firstReadable;

  private long ticks;

  CatchUpSender(NodeContext<?, ?> node, Supplier<LogSegments> segments, NodeListener listener) {
    this.stored = new StoredLog(node.core());
    this.segments = segments;
    this.environment = node.environment();
    this.inbox = node.inbox();
    this.listener = listener;
  }

  /** Sets the first entry that is offered; a member that needs an earlier one gets a snapshot. */
  void offerFrom(long index) {
    firstKept = index;
    announce();
  }

  /** Never offers the entries up to an index again. */
  void withholdUpTo(long index) {
    firstReadable = Math.max(firstReadable, index + 1);
    announce();
  }

  /** Tells Raft what is offered, which a new leader does not know yet. */
  void announce() {
    stored.setFirstIndex(Math.max(firstKept, firstReadable));
  }

  /** Called at each tick. */
  void tick() {
    ticks++;
    feeds.values().removeIf(feed -> !feed.reading && ticks - feed.usedAtTick > IDLE_TICKS);
  }

  /** Sends what has been read, and starts to read more. Called in each turn. */
  void run() {
    List<StoredLog.Demand> demands = stored.demands();
    for (int i = 0; i < demands.size(); i++) {
      serve(demands.get(i).memberId(), demands.get(i).nextIndex());
    }
  }

  private void serve(long memberId, long nextIndex) {
    Feed feed = feeds.get(memberId);
    if (feed != null && feed.reading) {
      return;
    } else if (feed == null || nextIndex < feed.position) {
      feed = new Feed(segments.get().readFrom(nextIndex), nextIndex);
      feeds.put(memberId, feed);
    }
    feed.position = nextIndex;
    feed.usedAtTick = ticks;
    int taken = stored.send(memberId, feed.waiting);
    if (taken > 0) {
      // A member that asks for less afterwards has lost a message, and needs a new reader.
      feed.position = Math.max(nextIndex, stored.nextIndexOf(memberId));
      feed.waiting = feed.waiting.subList(taken, feed.waiting.size());
    }
    if (feed.waiting.isEmpty()) {
      EntryReader reader = feed.reader;
      long from = feed.position;
      feed.reading =
          environment.execute(NodeEnvironment.Job.CATCH_UP, () -> read(memberId, reader, from));
    }
  }

  /** Background thread. */
  private void read(long memberId, EntryReader reader, long from) {
    List<Entry> entries = List.of();
    try {
      entries = reader.read(from, PART_BYTES);
    } catch (IOException | RuntimeException e) {
      listener.log(Level.WARNING, "failed to read the log for a lagging member", e, "index", from);
      if (!(e instanceof NoSuchFileException)) { // released meanwhile
        listener.onLogUnreadable();
      }
    }
    inbox.post(new NodeInbox.Event.EntriesRead(memberId, entries));
  }

  /** Takes the result of a read; no entries stand for its end or its failure. */
  void onRead(long memberId, List<Entry> entries) {
    Feed feed = feeds.get(memberId);
    feed.reading = false;
    feed.waiting = entries;
    if (entries.isEmpty()) {
      feeds.remove(memberId); // a new reader also sees the segments that were written meanwhile
      if (feed.position == feed.firstPosition) {
        firstReadable = Math.max(firstReadable, feed.position + 1);
        announce();
      }
    }
  }
}
