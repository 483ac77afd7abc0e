package dev.balsa.server.member;

import dev.balsa.mvcc.Store;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.FirstEntries;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberRegistry;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.storage.backup.RecoveryBackup;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartFacts;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.server.storage.directory.StartProblem;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.wal.Recovered;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Opens a member's log and store, or creates the log.
 *
 * <p>A new log starts as etcd's does: one configuration entry of term 1 for each member of the
 * first configuration, all committed. A member that joins a running cluster has an empty log, and
 * gets everything from the leader.
 *
 * <p>So every start works the same way, and Raft starts from the store's applied index:
 *
 * <pre>
 *   log      | mark |  entries ...                                |
 *   store           |  applied -----------&gt;|
 *   Raft               in memory only      |  handed out to be applied, once committed
 *                      for slow followers  |
 * </pre>
 *
 * <p>Entries that the store has applied are never handed out again. The members at that index come
 * from the store's member list, not from earlier entries, because a refused membership change looks
 * like an accepted one in the log.
 */
record Bootstrap(
    Disk disk,
    Path walDirectory,
    WalConfig walConfig,
    MemberConfig.Membership membership,
    AuthConfig auth,
    Clock clock) {

  private static final Log LOG = Log.of(Bootstrap.class);

  /**
   * The state a member starts from.
   *
   * @param store the store that has reached the log's mark
   * @param facts the cluster's state in that store
   * @param etcdRelease release of the etcd that created the log; empty if Balsa did
   * @param foundingFormat see {@link FoundingFormat#wanted}
   * @param repairs what recovery cut off the log's end, one line each, for the operator
   */
  record Start(
      Wal wal,
      Store store,
      ClusterSnapshot facts,
      long memberId,
      long clusterId,
      String etcdRelease,
      RestoredState restored,
      HistoryId history,
      int foundingFormat,
      List<String> repairs) {

    /** What a running member keeps: the entries would take heap long after they are applied. */
    Start withoutEntries() {
      return new Start(
          wal,
          store,
          facts,
          memberId,
          clusterId,
          etcdRelease,
          RestoredState.NOTHING,
          history,
          foundingFormat,
          repairs);
    }
  }

  /**
   * Opens the log and the store; creates the log if there is none.
   *
   * @param firstMembers the first configuration, with {@code memberId} in it; ignored when a log
   *     exists, and when the member joins a running cluster
   */
  Start open(
      StoreLocation location, long memberId, List<MemberInfo> firstMembers, RecoveryBackup backup)
      throws IOException {
    if (!membership.forceNewCluster()) {
      forceUsed().setNumber(0);
    } else if (forceUsed().number() > 0) {
      LOG.warn(
          "ignoring --force-new-cluster, which is left from an earlier start: remove the flag; it"
              + " acts again only after a start without it, or if you delete force-used-1 in "
              + walDirectory);
      return new Bootstrap(disk, walDirectory, walConfig, membership.withoutForce(), auth, clock)
          .openFiles(location, memberId, firstMembers);
    } else if (Wal.exists(disk, walDirectory)) {
      backup.requireAllowed();
    }
    return openFiles(location, memberId, firstMembers);
  }

  /** A forgotten flag must not remove the members that were added since. */
  private MarkerFile forceUsed() {
    return DirectoryEntry.FORCE_USED.marker(disk, walDirectory);
  }

  private Start openFiles(StoreLocation location, long memberId, List<MemberInfo> firstMembers)
      throws IOException {
    Store store = null;
    Recovered recovered;
    MemberFiles files =
        location
            .dataDirectory()
            .map(dataDir -> new MemberFiles(disk, dataDir, walDirectory))
            .orElse(MemberFiles.ofLog(disk, walDirectory));
    StartFacts found = DataDirectories.read(files, Optional.empty());
    requireStart(files, found);
    if (!found.hasLog()) {
      store = location.open(0);
      requireStart(
          files,
          found.with(StartFacts.Contents.of(0, SnapshotMetadata.EMPTY, null, 0, store, false)));
      long clusterId =
          membership.joined().map(JoinedCluster::id).orElseGet(() -> clusterIdOf(firstMembers));
      byte[] metadata =
          new WalMetadata(
                  memberId,
                  clusterId,
                  membership.joined().map(JoinedCluster::etcdRelease).orElse(""))
              .encode();
      files.markDuplicate(false);
      recovered = Wal.begin(disk, walDirectory, walConfig, metadata);
    } else if (membership.forceNewCluster()) {
      files.markDuplicate(false);
      recovered = Wal.openAcceptingLoss(disk, walDirectory, walConfig);
    } else {

      recovered = Wal.openPreallocated(disk, walDirectory, walConfig);
    }
    try {
      if (store == null) {
        store = location.open(recovered.snapshot().index());
      }
      if (found.hasLog()) {
        requireStart(files, found.with(contents(recovered, store, location.hadLog())));
      }
      location.noteLog();
      return start(store, recovered, firstMembers, found.hasLog());
    } catch (IOException | RuntimeException | Error e) {
      recovered.wal().close();
      throw e;
    }
  }

  private void requireStart(MemberFiles files, StartFacts found) throws IOException {
    StartPolicy.Flags flags = new StartPolicy.Flags(false, membership.forceNewCluster(), false);
    StartPolicy.Decision decision = StartPolicy.decide(found, flags);
    if (decision.action() != StartPolicy.Action.FOUND
        && decision.action() != StartPolicy.Action.RESUME) {
      StartProblem problem =
          decision
              .problem()
              .orElseThrow(() -> new IllegalStateException("unprepared: " + decision));
      throw problem == StartProblem.REMOVED
          ? new MemberRemovedException()
          : problem.refusal(files, found);
    }
  }

  private static StartFacts.Contents contents(Recovered log, Store store, boolean hasRun)
      throws IOException {
    return StartFacts.Contents.of(
        WalMetadata.decode(log.metadata()).nodeId(),
        log.snapshot(),
        log.entries().isEmpty() ? null : log.entries().get(0),
        log.snapshot().index() + log.entries().size(),
        store,
        hasRun);
  }

  private static long clusterIdOf(List<MemberInfo> firstMembers) {
    return MemberIds.clusterId(firstMembers.stream().map(MemberInfo::id).toList());
  }

  private Start start(
      Store store, Recovered recovered, List<MemberInfo> firstMembers, boolean hadLog)
      throws IOException {
    HardState state = recovered.hardState();
    List<Entry> entries = recovered.entries();
    WalMetadata metadata = WalMetadata.decode(recovered.metadata());
    ClusterSnapshot facts = ClusterState.load(store).snapshot();
    List<String> repairs = new ArrayList<>(recovered.repairs());
    boolean fresh = state.isEmpty() && recovered.snapshot().isEmpty();
    boolean unused =
        hadLog
            && membership.foundingVoters() == 0
            && UnusedStore.is(store, facts, metadata, entries, auth);
    if (unused || !(fresh || membership.forceNewCluster())) {
      membership
          .originCheck()
          .check(
              new OriginCheck.Origin(
                  metadata.clusterId(),
                  facts.members(),
                  isJustRestored(recovered, facts),
                  unused,
                  recovered.snapshot().index() + entries.size()));
    }
    if (fresh && isFounder(metadata, firstMembers)) {
      // A new log, or one whose first batch was cut short by a crash: nothing was acknowledged
      // yet, so the batch is simply written again.
      entries =
          membership.foundingVoters() == 0
              ? FirstEntries.of(firstMembers)
              : FirstEntries.selfManaging(firstMembers, membership.foundingVoters());
      state = new HardState(FirstEntries.TERM, 0, entries.size());
      DirectoryEntry.FOUNDING_FORMAT.marker(disk, walDirectory).setNumber(ClusterFormat.LATEST);
      recovered.wal().append(state, entries, true);
    } else if (fresh) {
      entries = List.of(); // the leader sends all entries, again if necessary
    }

    long applied = store.appliedIndex();

    if (membership.forceNewCluster() && !fresh) {
      NewCluster alone =
          NewCluster.of(
              metadata.nodeId(),
              membership.peerUrls(),
              applied,
              store.revision(),
              facts,
              recovered,
              clock.wallMicros());
      recovered.wal().append(alone.hardState(), alone.appended(), true);
      state = alone.hardState();
      entries = alone.entries();
      repairs.add(alone.toString());
    }
    if (membership.forceNewCluster()) {
      forceUsed().setNumber(1);
    }
    // The commit index in the log is a hint and may be old; entries that the store has applied
    // were committed.
    HardState raised = new HardState(state.term(), state.vote(), Math.max(state.commit(), applied));
    Members members = MemberRegistry.of(facts).configuration();
    noteOtherMembersOfMark(recovered.snapshot(), members, applied, entries, repairs);
    RestoredState restored =
        new RestoredState(raised, recovered.snapshot(), members, entries, applied);
    return new Start(
        recovered.wal(),
        store,
        facts,
        metadata.nodeId(),
        metadata.clusterId(),
        metadata.etcdRelease(),
        restored,
        HistoryId.open(disk, walDirectory, restored),
        Math.min(
            DirectoryEntry.FOUNDING_FORMAT.marker(disk, walDirectory).number(),
            ClusterFormat.LATEST),
        repairs);
  }

  /**
   * Whether the data was restored from a backup: the restore tool leaves the first configuration in
   * the log, followed by the store's mark.
   */
  private static boolean isJustRestored(Recovered recovered, ClusterSnapshot facts) {
    return recovered.entries().isEmpty()
        && recovered.snapshot().term() == FirstEntries.TERM
        && recovered.snapshot().index() == facts.members().size();
  }

  /**
   * Tells the operator if the members in the log's mark differ from the member list. The mark's
   * members have no effect, see {@link ClusterState}; earlier versions could count a member as a
   * voter that the list had refused.
   */
  private static void noteOtherMembersOfMark(
      SnapshotMetadata mark,
      Members members,
      long applied,
      List<Entry> entries,
      List<String> repairs) {
    boolean changedSince =
        entries.stream()
            .anyMatch(entry -> entry.index() <= applied && entry.type() != EntryType.NORMAL);
    if (!mark.isEmpty() && !changedSince && !mark.members().equals(members)) {
      repairs.add(
          "the log's mark at index %d names the members %s, but the member list takes precedence and has %s"
              .formatted(mark.index(), text(mark.members()), text(members)));
    }
  }

  private static String text(Members members) {
    return Stream.concat(members.voters().stream(), members.learners().stream())
        .map(Long::toHexString)
        .toList()
        .toString();
  }

  /**
   * Whether the log belongs to one of the first members: the cluster's id is derived from their
   * ids. The id of a member that joined later also depends on the time.
   */
  private static boolean isFounder(WalMetadata metadata, List<MemberInfo> firstMembers) {
    return clusterIdOf(firstMembers) == metadata.clusterId()
        && firstMembers.stream().anyMatch(member -> member.id() == metadata.nodeId());
  }
}
