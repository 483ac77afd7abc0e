package dev.balsa.server.etcdcompat.takeover;

import dev.balsa.raft.Entry;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.state.apply.ApplyRules;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.wal.LogContents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The cluster of a stopped etcd, as of its store's applied index.
 *
 * @param facts its members and version
 * @param minor the minor version of etcd that it runs: 4 for 3.4
 */
record EtcdMembership(ClusterSnapshot facts, int minor) {

  /** Since this minor version, etcd takes the members from its store. */
  private static final int MINOR_WITH_MEMBERS = 6;

  private static final ClusterSnapshot NOTHING =
      new ClusterSnapshot(List.of(), List.of(), List.of(), null);

  /**
   * Determines the members and the version.
   *
   * @param snapFile the file with the members at the log's mark
   * @param maxLearners the most learners that the cluster may have
   * @throws StartException if the members cannot be determined, or there are keys of the v2 API,
   *     which Balsa does not support
   */
  static EtcdMembership of(LogContents log, EtcdStore store, Path snapFile, int maxLearners)
      throws IOException {
    EtcdMemberTree.Content marked = new EtcdMemberTree.Content(NOTHING, false);
    IOException unreadable = null;
    if (!log.snapshot().isEmpty()) {
      try {
        marked = EtcdSnapFile.read(Files.readAllBytes(snapFile));
      } catch (IOException e) {
        unreadable = e;
      }
    }
    ApplyRules rules = ApplyRules.ofUnknownEtcd().withLearners(maxLearners);
    EtcdMembers members = new EtcdMembers(marked.facts(), rules);
    EtcdMembers atEnd = new EtcdMembers(marked.facts(), rules);
    boolean hasUserKeys = marked.hasUserKeys();
    for (Entry entry : log.entries()) {
      hasUserKeys |= EtcdMembers.storesV2Key(entry);
      atEnd.take(entry);
      if (entry.index() <= store.appliedIndex()) {
        members.take(entry);
      }
    }
    if (hasUserKeys) {
      throw new StartException(
          "etcd has keys of the v2 API, which Balsa does not support; they would be lost."
              + " To go on without them, copy the data to a new directory with balsautl migrate");
    }
    int minor = store.minor(atEnd.facts().version());
    ClusterSnapshot stored = store.members();
    long self = log.metadata().nodeId();
    // After a restore with etcd 3.4, the store still has the members of the old cluster.
    if (minor >= MINOR_WITH_MEMBERS && (has(stored, self) || !has(members.facts(), self))) {
      return new EtcdMembership(stored, minor);
    } else if (unreadable != null) {
      throw new StartException(
          "cannot read the members from " + snapFile + ": " + unreadable.getMessage(), unreadable);
    }
    return new EtcdMembership(members.facts(), minor);
  }

  private static boolean has(ClusterSnapshot facts, long id) {
    return facts.members().stream().anyMatch(member -> member.id() == id);
  }
}
