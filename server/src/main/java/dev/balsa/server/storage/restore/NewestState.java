package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Store;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.archive.Archive;
import dev.balsa.server.storage.archive.Archive.RestorePath;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.ArchiveReplay;
import dev.balsa.server.storage.archive.ArchivedCluster;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Chunk;
import dev.balsa.server.storage.archive.Identities;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The newest state that the backups and the archived log of a cluster hold. It is restored without
 * an operator, so anything doubtful is refused instead of choosing an older state.
 *
 * @param paths all ways to that state, the one with the shortest log first
 */
public record NewestState(List<RestorePath> paths) {

  private static final Log LOG = Log.of(NewestState.class);

  /**
   * Finds the state.
   *
   * @param own the members whose backups have this cluster's name; at least one has a backup
   * @param foreign the members whose backups have another name
   * @throws IOException if it cannot be restored
   */
  public static NewestState find(
      BackupStore store, Identities identities, Set<Long> own, Set<Long> foreign, Instant now)
      throws IOException {
    // Every restore founds a cluster with new IDs, so the name has several; the last one counts.
    ArchivedCluster cluster =
        Archive.of(new ArchiveDirectory(store, identities))
            .clusters(Archive.MemberLookup.NONE, now)
            .stream()
            .filter(each -> !each.restorePaths().isEmpty())
            .filter(each -> hasAny(each, own) || !hasAny(each, foreign))
            .max(Comparator.comparingLong(NewestState::endMillis))
            .orElseThrow(() -> new IOException("the backups have disappeared"));
    if (!hasAny(cluster, own)) {
      throw new IOException("the newest backups do not name their cluster");
    }
    NewestState state = new NewestState(pathsToEnd(cluster.restorePaths()));
    RestorePath best = state.paths().get(0);
    if (!best.obstacle().isEmpty()) {
      throw new IOException(best.obstacle());
    } else if (best.backup().sealed() && identities.isEmpty()) {
      throw new IOException("they are encrypted, and --balsa-backup-identity is not set");
    }
    return state;
  }

  private static boolean hasAny(ArchivedCluster cluster, Set<Long> members) {
    return cluster.memberIds().stream().anyMatch(members::contains);
  }

  private static long endMillis(ArchivedCluster cluster) {
    return cluster.restorePaths().stream().mapToLong(RestorePath::lastMillis).max().orElseThrow();
  }

  /**
   * Log indexes decide, because a member that was cut off takes new backups of an old state. Only a
   * backup that the log does not mention yet has to be judged by its revision and time.
   *
   * @param all in the order of their revisions
   */
  private static List<RestorePath> pathsToEnd(List<RestorePath> all) {
    long end = all.stream().mapToLong(RestorePath::lastIndex).max().orElseThrow();
    List<RestorePath> longest =
        all.stream()
            .filter(path -> path.lastIndex() == end)
            .sorted(Comparator.comparingLong(RestorePath::firstIndex).reversed())
            .toList();
    RestorePath last = all.get(all.size() - 1);
    boolean beyondLog =
        last.lastIndex() == 0 && (end == 0 || last.lastMillis() > longest.get(0).lastMillis());
    return beyondLog ? List.of(last) : longest;
  }

  /** When the state was current. */
  public Instant time() {
    return Instant.ofEpochMilli(paths.get(0).lastMillis());
  }

  /**
   * Creates a data directory with this state. If a backup is damaged, an older one with a longer
   * log is used.
   *
   * @param bumpBy how far to advance the revision
   */
  public RestoredMemberWriter.Result restore(
      BackupStore store, Identities identities, RestoreConfig config, long bumpBy)
      throws IOException {
    ArchiveDirectory archive = new ArchiveDirectory(store, identities);
    for (int i = 0; ; i++) {
      RestorePath path = paths.get(i);
      try (BackupFile backup =
          BackupFile.open(store, path.backup(), identities, config.dataDir().toAbsolutePath())) {
        backup.verifyChecksum(RestoreProgress.NONE);
        backup.checkPages(RestoreProgress.NONE);
        return new RestoredMemberWriter(config, RestoreProgress.NONE, 0)
            .run(new BoltBackend(backup.bolt()), bumpBy, state -> replay(archive, path, state));
      } catch (IOException | MvccException | IllegalStateException e) {
        if (i + 1 == paths.size()) {
          throw new IOException(
              "cannot restore " + path.backup().text() + ": " + e.getMessage(), e);
        }
        LOG.warn(
            "cannot restore a backup; trying an older one with a longer log",
            "backup",
            path.backup().text(),
            "error",
            e.getMessage());
      }
    }
  }

  private static void replay(ArchiveDirectory archive, RestorePath path, Store state)
      throws IOException {
    if (path.segments().isEmpty()) {
      return;
    }
    ArchiveReplay replay =
        new ArchiveReplay(
            state, path.origin(), path.firstIndex(), Long.MAX_VALUE, (index, entry) -> {});
    for (Archive.LogSegment segment : path.segments()) {
      for (Chunk chunk : archive.read(segment.name())) {
        if (chunk.header().lastIndex() > replay.index()) {
          replay.apply(chunk.header(), archive.entries(chunk), path.lastIndex());
        }
      }
    }
  }
}
