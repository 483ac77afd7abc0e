package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.mvcc.Store;
import dev.balsa.names.PublicNames;
import dev.balsa.raft.RaftCore;
import dev.balsa.server.config.Settings;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.wal.Wal;
import dev.balsa.watch.WatchHub;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.regex.Pattern;

/** Finds the names that the manual shows, and that a release therefore promises to programs. */
final class PromisedNames {

  /**
   * The API's packages, without those below them, and the types that the examples in the libraries'
   * package documentation need.
   */
  private static final Pattern TYPES =
      Pattern.compile(
          """
          dev\\.balsa\\.(
              (client|client\\.recipes|client\\.discovery|embedded|testkit)\\.\\w+
            | raft\\.(RaftCore|RaftConfig|RestoredState|Ready|ReadState|ProposalResult|Entry|EntryType
                |HardState|Message|MessageType|Members|ConfChange|ConfChangeType|SnapshotMetadata)
            | wal\\.(Wal|WalConfig|WalMetadata|WalDamagedException|Recovered|disk\\.(Disk|FileDisk))
            | mvcc\\.(Store|StoreConfig|View|Op|OpResult|ApplyResult|Compare|Event|KeyRange|KeyValue
                |backend\\.(Backend|MemoryBackend|RocksBackend))
            | watch\\.(WatchHub|WatchConfig|WatchStream|WatchSink|WatchRequest|WatchMessage|EventBatch)
          )(\\$.+)?
          """,
          Pattern.COMMENTS);

  private PromisedNames() {}

  /** Prints the names of the release that is first on the class path. */
  public static void main(String[] args) {
    current().forEach(System.out::println);
  }

  /** Lists the promised types with their members, the server's flags, and its metrics. */
  static SortedSet<String> current() {
    SortedSet<String> names =
        PublicNames.of(
            TYPES,
            BalsaClient.class,
            EmbeddedBalsa.class,
            RaftCore.class,
            Wal.class,
            Store.class,
            WatchHub.class);
    Settings.groups().stream()
        .flatMap(group -> group.settings().stream())
        .forEach(setting -> names.add("balsa --" + setting.name()));
    names.addAll(metrics());
    return names;
  }

  private static List<String> metrics() {
    return Collections.list(new Metrics().registry().metricFamilySamples()).stream()
        .map(family -> "metric " + family.name)
        .toList();
  }
}
