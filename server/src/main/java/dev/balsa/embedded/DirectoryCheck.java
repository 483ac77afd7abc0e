package dev.balsa.embedded;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Refuses a directory that holds a cluster of another shape than the settings describe. Members
 * would otherwise found a second cluster beside it.
 */
final class DirectoryCheck {

  private DirectoryCheck() {}

  /** Checks the directory before any member is started; changes nothing. */
  static void beforeStart(Path directory, List<EmbeddedMember> members) throws IOException {
    List<EmbeddedMember> withData = new ArrayList<>();
    for (EmbeddedMember each : members) {
      if (Wal.exists(each.storage().disk(), each.config().walDir())) {
        withData.add(each);
      }
    }
    if (withData.size() == members.size()) {
      return;
    }
    int stored = storedSize(directory);
    boolean other = withData.isEmpty() ? stored > 0 : !isFoundedBySettings(withData.get(0));
    if (other) {
      String advice =
          stored == members.size() ? "its former flags" : "members(%d)".formatted(stored);
      throw new StartException(
          directory
              + " holds the data of a cluster with different settings: start it with "
              + advice
              + ", or use an empty directory");
    }
  }

  /** Returns the number of members that last used the directory; 0 if it has no data. */
  private static int storedSize(Path directory) throws IOException {
    int size = 0;
    while (hasLog(directory.resolve(Addresses.nameOf(size + 1)))) {
      size++;
    }
    return size == 0 && hasLog(directory) ? 1 : size;
  }

  private static boolean hasLog(Path dataDir) throws IOException {
    return Wal.exists(new FileDisk(), MemberFiles.of(new FileDisk(), dataDir).walDir());
  }

  /** Whether members without data would found the cluster that this member belongs to. */
  private static boolean isFoundedBySettings(EmbeddedMember member) throws IOException {
    BalsaConfig config = member.config();
    String token = config.get(ClusterSettings.INITIAL_CLUSTER_TOKEN);
    List<Long> founders =
        config.initialCluster().peerUrls().values().stream()
            .map(urls -> MemberIds.memberId(urls.stream().map(URI::toString).toList(), token, null))
            .toList();
    WalMetadata owner = member.storage().owner(config);
    return owner == null || owner.clusterId() == MemberIds.clusterId(founders);
  }

  /** Checks that a member that was founded alone and still is does not pose as one of several. */
  static void afterStart(BalsaConfig config, ClusterView cluster) throws StartException {
    boolean foundedAlone = cluster.clusterId() == MemberIds.clusterId(List.of(cluster.memberId()));
    if (foundedAlone
        && cluster.members().size() == 1
        && config.initialCluster().peerUrls().size() > 1) {
      throw new StartException(
          config.dataDir()
              + " holds a separate cluster without the other members of --initial-cluster: use"
              + " an empty directory, or omit that flag and add the others with client.cluster()");
    }
  }
}
