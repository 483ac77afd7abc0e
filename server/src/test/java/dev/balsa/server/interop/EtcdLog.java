package dev.balsa.server.interop;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.ApplyRules;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.MembershipApplier;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.wal.RecordType;
import dev.balsa.wal.WalReader;
import dev.balsa.wal.WalRecord;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.TreeMap;

/** Applies the complete log of a stopped etcd with the code of a Balsa member. */
final class EtcdLog implements AutoCloseable {

  final Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
  final ClusterState cluster = ClusterState.load(store);

  /** What made each revision, by the last one that it made. */
  final TreeMap<Long, CommandKind> makers = new TreeMap<>();

  final AuthState auth = AuthState.load(store, AuthConfig.TokenKind.none().create(null, null));

  private EtcdLog() {}

  /**
   * Reads and carries out.
   *
   * @param directory the etcd's data directory
   */
  static EtcdLog replay(Path directory, ApplyRules rules) {
    EtcdLog log = new EtcdLog();
    Applier applier = new Applier(log.store, log.cluster, log.auth, rules);
    MembershipApplier members = new MembershipApplier(log.cluster, rules);
    try {
      for (Entry entry : entries(directory.resolve("member").resolve("wal"))) {
        log.store.beginBatch();
        if (entry.type() == EntryType.CONF_CHANGE) {
          members.apply(entry);
        } else if (entry.sizeBytes() > 0) {
          long before = log.store.revision();
          AppliedEntry applied = applier.apply(entry.index(), entry.data());
          if (log.store.revision() > before) {
            log.makers.put(log.store.revision(), applied.kind());
          }
        }
        log.store.commitBatch(entry.index(), entry.term());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return log;
  }

  private static Iterable<Entry> entries(Path wal) throws IOException {
    TreeMap<Long, Entry> entries = new TreeMap<>();
    try (WalReader reader = WalReader.open(new FileDisk(), wal)) {
      for (WalRecord record = reader.next(); record != null; record = reader.next()) {
        if (record.type() == RecordType.ENTRY) {
          entries.tailMap(record.entry().index()).clear();
          entries.put(record.entry().index(), record.entry());
        }
      }
    }
    return entries.values();
  }

  @Override
  public void close() {
    store.close();
  }
}
