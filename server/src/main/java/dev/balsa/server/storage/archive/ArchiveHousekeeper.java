package dev.balsa.server.storage.archive;

import dev.balsa.raft.node.Agent;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.BackupMetrics;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Deletes the log segments that precede all backups, and merges those of each past hour, because a
 * segment every few seconds would make thousands of files a day.
 *
 * <p>In a bucket that takes minutes, so it does not share a thread with the {@link ArchiveAgent}. A
 * task that fails is reported and retried, and holds up no other. A merged file is complete before
 * its parts are deleted; the parts that a stop leaves behind go after the next start.
 */
public final class ArchiveHousekeeper implements Agent {

  private static final Log LOG = Log.of(ArchiveHousekeeper.class);
  private static final long POLL_NANOS = 1_000_000_000L;
  private static final long RETRY_NANOS = 300 * POLL_NANOS;

  /** The files of further tasks stay until they precede all backups. */
  private static final int MAX_RETRIES = 1_000;

  private sealed interface Task {}

  /** Finds the segments to merge. */
  private record Plan() implements Task {}

  private record Merge(List<LogSegmentName> group) implements Task {}

  private record Delete(LogSegmentName segment) implements Task {}

  /** Fails until a segment that a merge had to leave out is readable or gone. */
  private record Check(LogSegmentName segment) implements Task {}

  private final ArchiveDirectory directory;
  private final long memberId;
  private final long maxBytes;
  private final BackupMetrics metrics;
  private final BackupCoordination coordination;
  private final Set<Task> tasks = new LinkedHashSet<>();
  private final Set<Task> failed = new LinkedHashSet<>();

  /** The progress of the first task, if that is a merge which has begun; otherwise null. */
  private SegmentMerge merge;

  /** The merges of all earlier hours have been planned. */
  private Instant planned = Instant.EPOCH;

  private Instant seenWrite = Instant.EPOCH;
  private long nextPollNanos;
  private long nextRetryNanos;

  /**
   * @param coordination shared with the agents that take backups and archive the log
   */
  public ArchiveHousekeeper(
      ArchiveConfig config,
      BackupStore store,
      BackupMetrics metrics,
      long memberId,
      BackupCoordination coordination) {
    this.directory = new ArchiveDirectory(store, Identities.NONE);
    this.memberId = memberId;
    this.maxBytes = 2 * config.chunkBytes();
    this.metrics = metrics;
    this.coordination = coordination;
  }

  @Override
  public String name() {
    return "balsa-housekeeping";
  }

  @Override
  public int doWork(long nowNanos) {
    nextPollNanos = nowNanos + POLL_NANOS;
    if (tasks.isEmpty()) {
      metrics.failing(BackupMetrics.Activity.HOUSEKEEPING, !failed.isEmpty());
      findTasks(nowNanos);
      return tasks.size();
    }
    Task task = tasks.iterator().next();
    try {
      if (step(task)) {
        return 1;
      }
    } catch (NoSuchFileException e) {
      LOG.debug("a log segment has already been merged or deleted", e);
    } catch (IOException | RuntimeException e) {
      failed(task, nowNanos, e);
    }
    tasks.remove(task);
    closeMerge();
    return 1;
  }

  /** Only a member that writes segments merges them, so that the others do not repeat its work. */
  private void findTasks(long nowNanos) {
    coordination.takeUnneeded().forEach(segment -> tasks.add(new Delete(segment)));
    if (nowNanos - nextRetryNanos >= 0) {
      tasks.addAll(failed);
      failed.clear();
    }
    Instant write = coordination.lastWrite();
    if (!write.equals(seenWrite) && planned.isBefore(hourOf(write))) {
      tasks.add(new Plan());
    }
    seenWrite = write;
  }

  private static Instant hourOf(Instant time) {
    return time.truncatedTo(ChronoUnit.HOURS);
  }

  /** Returns whether the task has more steps. They are short, because a stop waits for one. */
  private boolean step(Task task) throws IOException {
    switch (task) {
      case Merge(var group) -> {
        return merge(group);
      }
      case Delete(var segment) -> directory.delete(segment);
      case Check(var segment) -> directory.read(segment);
      case Plan _ -> plan();
    }
    return false;
  }

  private void plan() throws IOException {
    Instant end = hourOf(seenWrite);
    NavigableMap<Instant, List<LogSegmentName>> hours = new TreeMap<>();
    for (LogSegmentName segment : directory.segments(coordination.id(), planned)) {
      Instant hour = hourOf(segment.at());
      hours.computeIfAbsent(hour, any -> new ArrayList<>()).add(segment);
      if (hour.isBefore(end) && !coordination.mayMerge(segment)) {
        end = hour;
      }
    }
    Collection<List<LogSegmentName>> past = hours.headMap(end).values();
    Map<String, Long> sizes =
        directory
            .store()
            .sizes(
                past.stream()
                    .flatMap(List::stream)
                    .map(LogSegmentName::text)
                    .collect(Collectors.toCollection(TreeSet::new)));
    past.forEach(hour -> addMerges(hour, segment -> sizes.getOrDefault(segment.text(), 0L)));
    planned = end;
  }

  private void addMerges(List<LogSegmentName> segments, ToLongFunction<LogSegmentName> sizes) {
    SegmentMerge.groups(segments, sizes, maxBytes).forEach(group -> tasks.add(new Merge(group)));
  }

  private boolean merge(List<LogSegmentName> group) throws IOException {
    if (merge == null) {
      merge = new SegmentMerge(directory, memberId, group);
    }
    try {
      if (merge.step()) {
        return true;
      }
      merge.replaced().forEach(segment -> tasks.add(new Delete(segment)));
    } catch (UnreadableFileException e) {
      LogSegmentName bad = merge.next();
      tasks.add(new Check(bad));
      addMerges(group.stream().filter(each -> !each.equals(bad)).toList(), segment -> 0);
    }
    return false;
  }

  private void failed(Task task, long nowNanos, Exception cause) {
    metrics.failing(BackupMetrics.Activity.HOUSEKEEPING, true);
    if (failed.isEmpty()) {
      nextRetryNanos = nowNanos + RETRY_NANOS;
      LOG.warn(
          "failed to merge or delete old log segments; will retry",
          cause,
          "directory",
          directory.store().toString());
    }
    if (failed.size() < MAX_RETRIES) {
      failed.add(task);
    }
  }

  private void closeMerge() {
    SegmentMerge last = merge;
    try (last) {
      merge = null;
    } catch (IOException e) {
      LOG.warn("failed to delete an incomplete merged segment", e);
    }
  }

  @Override
  public long deadlineNanos() {
    return nextPollNanos;
  }

  @Override
  public void onFailure(Throwable cause) {
    metrics.failing(BackupMetrics.Activity.HOUSEKEEPING, true);
    LOG.error(
        "merging and deleting log segments stopped after an unexpected error; the member keeps"
            + " running, restart it to resume",
        cause);
  }

  @Override
  public void onClose() {
    closeMerge();
  }
}
