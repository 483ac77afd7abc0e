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
import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.ChunkHeader;
import dev.balsa.server.storage.archive.UnreadableFileException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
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
public final class NewestState implements RestorableState {
  private static final Log LOG = Log.of(NewestState.class);

  /** Enough for any time in milliseconds. */
  private static final int MILLIS_BITS = 44;

  /**
   * The member that restores.
   *
   * @param joinList its {@code --balsa-join}
   */
  public record Restorer(String joinList, List<String> peerUrls) {}

  private final BackupReader reader;

  /** All ways to that state, the one with the shortest log first. */
  private final List<RestorePath> paths;

  private final Descent descent;
  private final ClusterSpan source;

  private NewestState(
      BackupReader reader, List<RestorePath> paths, Descent descent, ClusterSpan source) {
    this.reader = reader;
    this.paths = paths;
    this.descent = descent;
    this.source = source;
  }

  /**
   * Finds the state.
   *
   * @param listing has at least one backup of its own
   * @throws IOException if it cannot be restored
   */
  public static NewestState find(
      BackupReader reader, BackupListing listing, Restorer restorer, Instant now)
      throws IOException {
    ArchiveDirectory directory = reader.directory();
    Archive outline = Archive.outline(directory, Instant.MAX);
    NewestState state = among(outline.clusters(now), reader, listing, restorer);
    try {
      // The members choose the one that restores, so it must know now whether it can.
      for (Archive.LogSegment segment : state.paths.get(0).segments()) {
        if (segment.chunks().isEmpty()) {
          directory.headers(segment.name());
        }
      }
      return state;
    } catch (UnreadableFileException | NoSuchFileException e) {
      return among(Archive.of(directory).clusters(now), reader, listing, restorer);
    }
  }

  private static NewestState among(
      List<ArchivedCluster> clusters, BackupReader reader, BackupListing listing, Restorer restorer)
      throws IOException {
    Set<Long> own = listing.own();
    List<ArchivedCluster> all =
        clusters.stream()
            .filter(each -> !each.restorePaths().isEmpty())
            .filter(each -> hasAny(each, own) || !hasAny(each, listing.foreign()))
            .toList();
    List<ArchivedCluster> named = all.stream().filter(each -> hasAny(each, own)).toList();
    if (named.isEmpty()) {
      throw new IOException("the backups have disappeared");
    }
    List<ClusterSpan> spans = named.stream().map(ClusterSpan::of).toList();
    Descent descent =
        new Descent(
            spans, RestoreRecord.readAll(reader.store()), restorer.joinList(), restorer.peerUrls());
    ClusterSpan source = descent.last();
    ArchivedCluster cluster = named.get(spans.indexOf(source));
    if (all.stream().anyMatch(each -> !hasAny(each, own) && endMillis(each) > source.endMillis())) {
      throw new IOException("the newest backups do not name their cluster");
    }
    NewestState state =
        new NewestState(reader, pathsToEnd(cluster.restorePaths()), descent, source);
    RestorePath best = state.paths.get(0);
    if (!best.obstacle().isEmpty()) {
      throw new IOException(best.obstacle());
    } else if (best.backup().sealed() && reader.identities().isEmpty()) {
      throw new IOException("they are encrypted, and --balsa-backup-identity is not set");
    } else if (reader.endsBefore(best, source.index())) {
      List<ArchivedCluster> rest = clusters.stream().map(each -> without(best, each)).toList();
      return among(rest, reader, listing, restorer);
    }
    return state;
  }

  private static ArchivedCluster without(RestorePath path, ArchivedCluster cluster) {
    return new ArchivedCluster(
        cluster.id(),
        cluster.founding(),
        cluster.memberIds(),
        cluster.lines(),
        cluster.restorePaths().stream().filter(each -> !each.equals(path)).toList());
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
   * {@link BackupReader#endsBefore} opens it.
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

  @Override
  public long id() {
    if (source.founding() != BackupClaim.UNKNOWN) {
      return source.founding();
    }
    return source.id() != 0 ? source.id() : source.anyMember();
  }

  @Override
  public boolean isEncrypted() {
    return paths.stream().anyMatch(path -> path.backup().sealed())
        || paths.getFirst().segments().stream()
            .flatMap(segment -> segment.chunks().stream())
            .anyMatch(ChunkHeader::sealed);
  }

  @Override
  public Instant time() {
    return Instant.ofEpochMilli(paths.get(0).lastMillis());
  }

  @Override
  public List<Long> foundings() {
    return Stream.concat(Stream.of(source), descent.clusters().stream())
        .map(ClusterSpan::founding)
        .distinct()
        .toList();
  }

  /** Members with directories of their own compare descent first, and only then their clocks. */
  @Override
  public long freshness() {
    return ((descent.clusters().size() - 1L) << MILLIS_BITS) + time().toEpochMilli();
  }

  private List<RestoreRecord.Ancestor> ancestors(long fromRevision) {
    return descent.clusters().stream()
        .map(
            each ->
                new RestoreRecord.Ancestor(
                    each.id(),
                    each.anyMember(),
                    each.index(),
                    each.equals(source) ? fromRevision : each.revision()))
        .toList();
  }

  /** If a backup is damaged, an older one with a longer log is used. */
  @Override
  public Restored restore(RestoreConfig config, long wallMicros, long issued) throws IOException {
    for (int i = 0; ; i++) {
      RestorePath path = paths.get(i);
      try (BackupFile backup = reader.open(path)) {
        List<String> urls = new ArrayList<>();
        AtomicLong fromRevision = new AtomicLong();
        // Whatever the clock says, the revision goes beyond the start of every recorded restore,
        // also of one that was lost before its first backup.
        RevisionPolicy revisions =
            RevisionPolicy.raise(
                1, wallMicros, Math.max(issued, descent.highestFirstRevision()), 0);
        RestoredMemberWriter.Finish verified =
            state -> {
              urls.addAll(peerUrls(new BoltBackend(backup.bolt())));
              replay(path, state);
              fromRevision.set(state.revision());
            };
        RestoredMemberWriter.Result result =
            new RestoredMemberWriter(config, RestoreProgress.NONE, true)
                .run(backup, revisions, verified);
        return new Restored(
            result, source.id(), fromRevision.get(), urls, ancestors(fromRevision.get()));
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

  private void replay(RestorePath path, Store state) throws IOException {
    if (!path.segments().isEmpty()) {
      ArchiveReplay replay =
          new ArchiveReplay(
              state,
              path.origin(reader.directory()),
              path.firstIndex(),
              Long.MAX_VALUE,
              (_, _) -> {});
      reader.replay(path, replay, path.lastIndex(), _ -> {});
    }
  }
}
