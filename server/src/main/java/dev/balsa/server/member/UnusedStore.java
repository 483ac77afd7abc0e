package dev.balsa.server.member;

import dev.balsa.mvcc.Store;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.apply.EtcdV2Request;
import dev.balsa.server.state.apply.FirstEntries;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.ConfiguredRoot;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.wal.WalMetadata;
import java.io.IOException;
import java.util.List;

/**
 * Recognizes a cluster that one member has founded alone, and to which no client has written, as a
 * freshly installed package leaves it. The store answers for the entries before the log's mark. The
 * log answers for all later ones, committed or not, because a crash may have taken them from the
 * store.
 */
final class UnusedStore {

  private UnusedStore() {}

  /** Whether a store and its log, which belong together, are such a cluster. */
  static boolean is(
      Store store, ClusterSnapshot cluster, WalMetadata log, List<Entry> entries, AuthConfig auth)
      throws IOException {
    long self = log.nodeId();
    if (log.clusterId() != MemberIds.clusterId(List.of(self))
        || cluster.members().stream().anyMatch(member -> member.id() != self)
        || !cluster.removed().isEmpty()
        || store.revision() != 1 // which a restore raises, too
        || store.leases().size() != 0) {
      return false;
    }
    ConfiguredRoot root = auth.root().get();
    boolean unused = root.isAllIn(store);
    for (int i = 0; unused && i < entries.size(); i++) {
      unused = storesNothing(entries.get(i), self, root);
    }
    return unused;
  }

  /** Whether an entry is a read, or the member's own housekeeping. Anything unknown is data. */
  private static boolean storesNothing(Entry entry, long self, ConfiguredRoot root)
      throws IOException {
    if (entry.sizeBytes() == 0) {
      return true;
    } else if (entry.type() == EntryType.CONF_CHANGE) {
      return ConfChangeCodec.decode(entry.data()).memberId() == self;
    } else if (entry.type() == EntryType.CONF_CHANGE_V2) {
      return AutopilotCodec.decodeChange(entry.data()).getMember() == self;
    }
    EtcdV2Request old = EtcdV2Request.read(entry.data());
    if (old != null) {
      return !old.storesUserKey();
    }
    InternalRaftRequest request = CommandCodec.decode(entry.data());
    return switch (CommandKind.of(request)) {
      case RANGE, AUTHENTICATE, AUTH_STATUS, AUTH_USER_GET, AUTH_USER_LIST -> true;
      case AUTH_ROLE_GET, AUTH_ROLE_LIST, ALARM, COMPACTION, LEASE_CHECKPOINT -> true;
      case CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, RAISE_FORMAT, FINISH_MOVE -> true;
      case AUTH_ROLE_ADD, AUTH_USER_ADD, AUTH_USER_GRANT_ROLE, AUTH_ENABLE -> root.isStep(request);
      case AUTOPILOT -> entry.term() > FirstEntries.TERM; // else it was founded with a join list
      case null, default -> false;
    };
  }
}
