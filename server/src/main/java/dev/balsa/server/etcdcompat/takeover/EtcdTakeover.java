package dev.balsa.server.etcdcompat.takeover;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.raft.Entry;
import dev.balsa.raft.HardState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.EtcdRelease;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberRegistry;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.server.storage.store.ImportedStore;
import dev.balsa.wal.LogContents;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * Converts the data directory of a stopped etcd to Balsa's format before the member starts: it
 * stays the same member of the same cluster, with the same term, vote and entries. The package
 * documentation describes the steps.
 */
public final class EtcdTakeover {

  /**
   * Finds out which releases the other members run, because that decides how the log is applied.
   */
  @FunctionalInterface
  public interface Releases {

    /**
     * The oldest release that other members of the cluster run.
     *
     * @param self this member's id
     * @return empty if no member answers
     */
    String oldestOf(List<MemberInfo> others, long self);
  }

  private static final Log LOG = Log.of(EtcdTakeover.class);

  /** The most entries before the store's applied index that are kept for followers that lag. */
  private static final int MAX_KEPT_ENTRIES = 500;

  private static final long MAX_KEPT_BYTES = 16L << 20;

  /** Estimated throughput of the conversion on two cores. */
  private static final long BYTES_PER_SECOND = 100_000_000;

  private final Disk disk;
  private final Path dataDir;
  private final Path memberDir;
  private final Path walDir;
  private final int maxLearners;
  private final Releases releases;
  private final TakeoverProgress progress;

  /**
   * @param maxLearners the most learners that this cluster may have
   */
  public EtcdTakeover(
      Disk disk,
      Clock clock,
      Path dataDir,
      Path memberDir,
      Path walDir,
      int maxLearners,
      Releases releases) {
    this.disk = disk;
    this.dataDir = dataDir;
    this.memberDir = memberDir;
    this.walDir = walDir;
    this.maxLearners = maxLearners;
    this.releases = releases;
    this.progress = new TakeoverProgress(clock);
  }

  /**
   * Converts the directory if it is etcd's; otherwise does nothing.
   *
   * @throws StartException if data would be lost, or if there is not enough space; the directory is
   *     unchanged then
   * @throws IOException if a file is damaged or cannot be read or written
   */
  public void run() throws IOException {
    run(new DataEncryption(BalsaConfig.builder().build(), memberDir, walDir, disk));
  }

  /**
   * As {@link #run()}, and writes nothing in plain text if the member has a key.
   *
   * @param encryption is unlocked; this takeover uses its disk
   */
  public void run(DataEncryption encryption) throws IOException {
    LogReplacement log = new LogReplacement(disk, walDir);
    MistakenEtcdStart.undo(disk, memberDir, walDir);
    if (EtcdStub.isEtcds(disk, memberDir)) {
      takeOver(log, encryption);
    }
    removeUnfinishedConversion();
    if (EtcdStub.isInstalled(disk, memberDir)) {
      log.install();
      EtcdStub.seal(disk, memberDir);
    }
    Path kept = EtcdStub.keptFilesIn(memberDir);
    if (encryption.records().filter(RecordCipher::encrypts).isPresent() && disk.exists(kept)) {
      LOG.warn("files left by etcd are not encrypted; move or delete them", "directory", kept);
    }
  }

  /**
   * Removes the store that an interrupted {@link EtcdConverter} has left: it may fill the disk. If
   * the conversion is still running, it fails at its last step, and the directory remains Balsa's.
   */
  private void removeUnfinishedConversion() throws IOException {
    Path unfinished = inSnap(EtcdConverter.UNFINISHED);
    if (disk.exists(unfinished)) {
      disk.delete(unfinished);
    }
  }

  private void takeOver(LogReplacement replacement, DataEncryption encryption) throws IOException {

    // Read before the log is locked, so it may be too low, but never too high.
    long applied = MistakenEtcdStart.appliedIndex(disk, memberDir);
    Predicate<Entry> wanted =
        entry -> entry.index() > applied - MAX_KEPT_ENTRIES || EtcdMembers.concerns(entry);
    try (LogContents log = LogContents.read(disk, walDir, wanted);
        EtcdStore store =
            EtcdStore.open(
                disk,
                EtcdStub.storePath(memberDir),
                inSnap(EtcdSnapFile.receivedStore(log.snapshot())),
                log.snapshot().index())) {
      takeOver(log, store, replacement, encryption);
    } catch (MvccException e) {
      throw new StartException("failed to take over etcd's store: " + e.getMessage(), e);
    }
  }

  private void takeOver(
      LogContents log, EtcdStore store, LogReplacement replacement, DataEncryption encryption)
      throws IOException {
    long applied = store.appliedIndex();
    long last = log.snapshot().index() + log.entries().size();
    if (applied > last) {
      throw new StartException(
          ("etcd's store has applied the log up to index %d, but the log in %s ends at %d: a"
                  + " part of it is lost; remove this member and add it again with an empty"
                  + " directory, or restore a backup")
              .formatted(applied, walDir, last));
    }
    EtcdMembership cluster =
        EtcdMembership.of(log, store, inSnap(EtcdSnapFile.name(log.snapshot())), maxLearners);
    ClusterSnapshot facts = cluster.facts();
    LOG.info(
        "found the data directory of an etcd",
        "data-dir",
        dataDir,
        "cluster-version",
        "3." + cluster.minor());
    EtcdStore.Size size = store.check(progress.of("checking etcd's store", "pages", 0));
    logPlan(log, facts, last - applied, size);
    requireSpace(size.bytes());
    String release = release(facts.members(), log.metadata().nodeId());
    if (release.isEmpty()) {
      requireDefiniteOutcome(log, store);
      release = EtcdRelease.newestOf(cluster.minor());
      if (facts.members().size() > 1) {
        LOG.warn(
            "no other member reports its etcd release; checking transaction permissions by the rules of the newest patch release. A member with other rules is logged when it connects",
            "rules-of",
            release);
      }
    }
    SnapshotMetadata at =
        new SnapshotMetadata(
            applied, termAt(log, applied), MemberRegistry.of(facts).configuration());
    encryption.prepareKeys();
    long revision =
        ImportedStore.make(
            disk,
            memberDir,
            encryption.records(),
            store.file(),
            at,
            facts,
            progress.of("taking over etcd's store", "records", size.records()));
    writeLog(log, at, release, replacement);
    encryption.storeKeys(); // last, so that an abandoned takeover leaves a directory without keys
    EtcdStub.put(disk, memberDir);
    LOG.info(
        "took over the data directory of an etcd",
        "revision",
        revision,
        "etcd-release",
        release,
        "took",
        progress.took());
  }

  /** The oldest release of the other members; empty if there are none, or none answers. */
  private String release(List<MemberInfo> members, long self) {
    List<MemberInfo> others = members.stream().filter(member -> member.id() != self).toList();
    return releases.oldestOf(others, self);
  }

  /**
   * Checks that the last entries have a definite outcome. Their outcome may depend on etcd's patch
   * release; if that is unknown, only that etcd can tell what it has acknowledged.
   */
  private void requireDefiniteOutcome(LogContents log, EtcdStore store) throws IOException {
    boolean enforced = store.hasAuthOrAlarms();
    for (Entry entry : log.entries()) {
      if (entry.index() > store.appliedIndex()) {
        enforced |= EtcdRelease.mayEnableChecks(entry);
        if (enforced && EtcdRelease.mayDisagree(entry)) {
          throw new StartException(
              "the etcd in "
                  + dataDir
                  + " was killed, and the outcome of its last transactions depends on its patch release; start it again and stop it with SIGTERM, so that it applies them");
        }
      }
    }
  }

  private void logPlan(
      LogContents log, ClusterSnapshot facts, long entriesBehind, EtcdStore.Size size) {
    LOG.info(
        "taking over etcd's data directory; etcd's files stay unchanged until this is complete",
        "member-id",
        Long.toHexString(log.metadata().nodeId()),
        "cluster-id",
        Long.toHexString(log.metadata().clusterId()),
        "members",
        facts.members().size(),
        "term",
        log.hardState().term(),
        "entries-to-apply",
        entriesBehind,
        "needed-bytes",
        size.bytes(),
        "needed-seconds",
        1 + size.bytes() / BYTES_PER_SECOND);
  }

  private void requireSpace(long bytes) throws IOException {
    long usable = disk.usableBytes(memberDir);
    if (usable < bytes) {
      throw new StartException(
          "no space left in %s to take over etcd's store: the copy needs %d bytes, %d are usable"
              .formatted(memberDir, bytes, usable));
    }
  }

  private static long termAt(LogContents log, long index) {
    long base = log.snapshot().index();
    return index == base
        ? log.snapshot().term()
        : log.entries().get(Math.toIntExact(index - base - 1)).term();
  }

  /** Writes the entries that the store has not applied, and some before them. */
  private static void writeLog(
      LogContents log, SnapshotMetadata at, String release, LogReplacement replacement)
      throws IOException {
    List<Entry> entries = log.entries();
    int from = Math.toIntExact(at.index() - log.snapshot().index());
    long bytes = 0;
    for (int kept = 0; from > 0 && kept < MAX_KEPT_ENTRIES; kept++) {
      bytes += entries.get(from - 1).sizeBytes();
      if (bytes > MAX_KEPT_BYTES) {
        break;
      }
      from--;
    }
    long index = log.snapshot().index() + from;
    SnapshotMetadata mark = new SnapshotMetadata(index, termAt(log, index), at.members());
    // The commit index in the log may be old; entries that the store has applied were
    // committed.
    HardState state = log.hardState();
    long commit = Math.max(state.commit(), at.index());
    WalMetadata owner = log.metadata();
    replacement.write(
        new WalMetadata(owner.nodeId(), owner.clusterId(), release),
        mark,
        new HardState(state.term(), state.vote(), commit),
        entries.subList(from, entries.size()));
  }

  private Path inSnap(String name) {
    return EtcdStub.directoryIn(memberDir).resolve(name);
  }
}
