package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.storage.archive.Archive;
import dev.balsa.server.storage.archive.Archive.RestorePath;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.ArchiveReplay;
import dev.balsa.server.storage.archive.ArchivedCluster;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Chunk;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.archive.UnreadableFileException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The newest state that the backups and the archived log of a cluster hold. It is restored without
 * an operator, so anything doubtful is refused instead of choosing an older state.
 */
public final class NewestState {
  private static final Log LOG = Log.of(NewestState.class);

  /**
   * The member that restores.
   *
   * @param joinList its {@code --balsa-join}
   */
  public record Restorer(String joinList, List<String> peerUrls) {}

  /**
   * A finished restore.
   *
   * @param fromCluster the ID of the lost cluster; 0 if it has no archived log
   * @param fromRevision the revision of the state before it was raised
   * @param sourceUrls the peer URLs in the backup
   */
  public record Restored(
      RestoredMemberWriter.Result result,
      long fromCluster,
      long fromRevision,
      List<String> sourceUrls) {}

  /** All ways to that state, the one with the shortest log first. */
  private final List<RestorePath> paths;

  private final Descent descent;
  private final ClusterSpan source;

  private NewestState(List<RestorePath> paths, Descent descent, ClusterSpan source) {
    this.paths = paths;
    this.descent = descent;
    this.source = source;
  }

  /**
   * Finds the state.
   *
   * @param own the members whose backups have this cluster's name; at least one has a backup
   * @param foreign the members whose backups have another name
   * @param scratch a downloaded or decrypted copy goes into this directory, or one above it
   * @throws IOException if it cannot be restored
   */
  public static NewestState find(
      BackupStore store,
      Identities identities,
      Set<Long> own,
      Set<Long> foreign,
      Restorer restorer,
      Path scratch,
      Instant now)
      throws IOException {
    ArchiveDirectory directory = new ArchiveDirectory(store, identities);
    Archive outline = Archive.outline(directory, Instant.MAX);
    NewestState state = in(outline, store, identities, own, foreign, restorer, scratch, now);
    try {
      // The members choose the one that restores, so it must know now whether it can.
      for (Archive.LogSegment segment : state.paths.get(0).segments()) {
        if (segment.chunks().isEmpty()) {
          directory.headers(segment.name());
        }
      }
      return state;
    } catch (UnreadableFileException | NoSuchFileException e) {
      return in(Archive.of(directory), store, identities, own, foreign, restorer, scratch, now);
    }
  }

  private static NewestState in(
      Archive archive,
      BackupStore store,
      Identities identities,
      Set<Long> own,
      Set<Long> foreign,
      Restorer restorer,
      Path scratch,
      Instant now)
      throws IOException {
    return among(archive.clusters(now), store, identities, own, foreign, restorer, scratch);
  }

  private static NewestState among(
      List<ArchivedCluster> clusters,
      BackupStore store,
      Identities identities,
      Set<Long> own,
      Set<Long> foreign,
      Restorer restorer,
      Path scratch)
      throws IOException {
    List<ArchivedCluster> all =
        clusters.stream()
            .filter(each -> !each.restorePaths().isEmpty())
            .filter(each -> hasAny(each, own) || !hasAny(each, foreign))
            .toList();
    List<ArchivedCluster> named = all.stream().filter(each -> hasAny(each, own)).toList();
    if (named.isEmpty()) {
      throw new IOException("the backups have disappeared");
    }
    List<ClusterSpan> spans = named.stream().map(ClusterSpan::of).toList();
    Descent descent =
        new Descent(spans, RestoreRecord.readAll(store), restorer.joinList(), restorer.peerUrls());
    ClusterSpan source = descent.last();
    ArchivedCluster cluster = named.get(spans.indexOf(source));
    if (all.stream().anyMatch(each -> !hasAny(each, own) && endMillis(each) > source.endMillis())) {
      throw new IOException("the newest backups do not name their cluster");
    }
    NewestState state = new NewestState(pathsToEnd(cluster.restorePaths()), descent, source);
    RestorePath best = state.paths.get(0);
    if (!best.obstacle().isEmpty()) {
      throw new IOException(best.obstacle());
    } else if (best.backup().sealed() && identities.isEmpty()) {
      throw new IOException("they are encrypted, and --balsa-backup-identity is not set");
    } else if (new OutdatedBackups(store, identities, scratch).includes(best, source)) {
      List<ArchivedCluster> rest =
          clusters.stream().map(each -> OutdatedBackups.without(best, each)).toList();
      return among(rest, store, identities, own, foreign, restorer, scratch);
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
   * backup that the log does not mention yet has to be judged by its revision and time, until
   * {@link OutdatedBackups} opens it.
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

  /** The founding of this state, then those of the clusters that it has replaced; 0 if unknown. */
  public List<Long> foundings() {
    return Stream.concat(Stream.of(source), descent.clusters().stream())
        .map(ClusterSpan::founding)
        .distinct()
        .toList();
  }

  /** The number of clusters that this state's cluster has replaced. */
  public int generation() {
    return descent.clusters().size() - 1;
  }

  /** Records beside the backups that the restored cluster descends from all those found there. */
  public void recordDescent(BackupStore store, Restored restored) throws IOException {
    List<RestoreRecord.Ancestor> ancestors = new ArrayList<>();
    for (ClusterSpan each : descent.clusters()) {
      long revision = each.equals(source) ? restored.fromRevision() : each.revision();
      ancestors.add(
          new RestoreRecord.Ancestor(each.id(), each.anyMember(), each.index(), revision));
    }
    RestoreConfig.Membership membership = restored.result().membership();
    new RestoreRecord(
            membership.clusterId(),
            membership.self().id(),
            restored.result().revision(),
            descent.joinList(),
            restored.sourceUrls(),
            ancestors,
            foundings())
        .write(store);
  }

  /**
   * Creates a data directory with this state. If a backup is damaged, an older one with a longer
   * log is used.
   *
   * @param wallMicros the time, from which the new revision follows
   */
  public Restored restore(
      BackupStore store, Identities identities, RestoreConfig config, long wallMicros)
      throws IOException {
    ArchiveDirectory archive = new ArchiveDirectory(store, identities);
    for (int i = 0; ; i++) {
      RestorePath path = paths.get(i);
      try (BackupFile backup =
          BackupFile.open(store, path.backup(), identities, config.dataDir().toAbsolutePath())) {
        List<String> urls = new ArrayList<>();
        AtomicLong fromRevision = new AtomicLong();
        // Whatever the clock says, the revision goes beyond the start of every recorded restore,
        // also of one that was lost before its first backup.
        RevisionPolicy revisions =
            RevisionPolicy.raise(1, wallMicros, descent.highestFirstRevision(), 0);
        RestoredMemberWriter.Finish verified =
            state -> {
              urls.addAll(peerUrls(new BoltBackend(backup.bolt())));
              replay(archive, path, state);
              fromRevision.set(state.revision());
            };
        RestoredMemberWriter.Result result =
            new RestoredMemberWriter(config, RestoreProgress.NONE, true)
                .run(backup, revisions, verified);
        return new Restored(result, source.id(), fromRevision.get(), urls);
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

  private static List<String> peerUrls(Backend content) {
    List<String> urls = new ArrayList<>();
    content.scan(
        Space.MEMBERS,
        new byte[0],
        null,
        (key, value) -> {
          urls.addAll(MemberJson.decode(value).member().peerUrls());
          return true;
        });
    return urls;
  }

  private static void replay(ArchiveDirectory archive, RestorePath path, Store state)
      throws IOException {
    if (path.segments().isEmpty()) {
      return;
    }
    ArchiveReplay replay =
        new ArchiveReplay(
            state, path.origin(archive), path.firstIndex(), Long.MAX_VALUE, (index, entry) -> {});
    for (Archive.LogSegment segment : path.segments()) {
      for (Chunk chunk : archive.read(segment.name())) {
        if (chunk.header().lastIndex() > replay.index()) {
          replay.apply(chunk.header(), archive.entries(chunk), path.lastIndex());
        }
      }
    }
  }
}
