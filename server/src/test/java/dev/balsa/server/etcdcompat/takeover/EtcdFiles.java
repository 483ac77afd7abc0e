package dev.balsa.server.etcdcompat.takeover;

import com.google.protobuf.ByteString;
import dev.balsa.api.PutRequest;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.ApplyRules;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.EtcdRelease;
import dev.balsa.server.state.apply.FirstEntries;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MembershipApplier;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.command.ClusterVersionSetRequest;
import dev.balsa.server.storage.backup.StateFile;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.FileDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The data directory of a single etcd 3.4 with some keys: {@code k1}, {@code k2} and so on. */
final class EtcdFiles {

  static final long MEMBER = 0xa1;
  static final long CLUSTER = 0xc1;
  static final HardState STATE = new HardState(7, MEMBER, 0);

  /** Entries before the first key: the member's attributes and the cluster version. */
  static final int FIRST = 2;

  private static final ApplyRules RULES = ApplyRules.ofEtcd(EtcdRelease.of("3.4.23"), -1, 1);

  private static final WalConfig SHORT_LOG =
      WalConfig.DEFAULT.withSegmentBytes(1_024).withMaxSegments(0).withAllocateAheadBytes(0);

  private EtcdFiles() {}

  /**
   * Creates the directory.
   *
   * @param puts the number of keys in the log
   * @param applied the number of keys in the store
   */
  static void make(Path dataDir, int puts, int applied) throws IOException {
    make(dataDir, puts, applied, List.of());
  }

  /**
   * The same with more commands at the end of the log, which the store has not applied.
   *
   * @param commands as data of entries
   */
  static void make(Path dataDir, int puts, int applied, List<byte[]> commands) throws IOException {
    MemberInfo member =
        new MemberInfo(MEMBER, "m", List.of("http://127.0.0.1:1"), List.of("http://c"), false);
    List<Entry> entries = new ArrayList<>(FirstEntries.of(List.of(member)));
    byte[] version = ClusterVersionSetRequest.newBuilder().setVer("3.4.0").build().toByteArray();
    byte[] told = RULES.encode(99, CommandKind.CLUSTER_VERSION_SET, version, Caller.ANONYMOUS);
    entries.add(new Entry(STATE.term(), 2, EntryType.NORMAL, told));
    for (int i = 1; i <= puts; i++) {
      ByteString key = ByteString.copyFromUtf8("k" + i);
      byte[] put = PutRequest.newBuilder().setKey(key).setValue(key).build().toByteArray();
      byte[] data = CommandCodec.encode(i, CommandKind.PUT, put);
      entries.add(new Entry(STATE.term(), entries.size() + 1L, EntryType.NORMAL, data));
    }
    for (byte[] command : commands) {
      entries.add(new Entry(STATE.term(), entries.size() + 1L, EntryType.NORMAL, command));
    }
    Path snap = dataDir.resolve("member").resolve("snap");
    Files.createDirectories(snap);
    Files.write(snap.resolve("db"), store(entries.subList(0, FIRST + applied)));
    byte[] owner = new WalMetadata(MEMBER, CLUSTER).encode();
    Path log = dataDir.resolve("member").resolve("wal");
    try (Wal wal = Wal.create(new FileDisk(), log, SHORT_LOG, owner)) {
      for (Entry entry : entries) {
        // The log may not know yet that an entry is committed that the store has applied.
        wal.append(new HardState(STATE.term(), MEMBER, 1), List.of(entry), true);
      }
    }
  }

  /** The bbolt file after these entries. */
  private static byte[] store(List<Entry> entries) throws IOException {
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      ClusterState cluster = ClusterState.load(store);
      AuthState auth = AuthState.load(store, AuthConfig.TokenKind.none().create(null, null));
      Applier applier = new Applier(store, cluster, auth, RULES);
      store.beginBatch();
      for (Entry entry : entries) {
        if (entry.type() == EntryType.NORMAL) {
          applier.apply(entry.index(), entry.data());
        } else {
          new MembershipApplier(cluster, RULES).apply(entry);
        }
      }
      Entry last = entries.get(entries.size() - 1);
      store.commitBatch(last.index(), last.term());
      return file(store);
    }
  }

  /** A store in the format of etcd 3.4. */
  static byte[] file(Store store) {
    try (StateFile file = new StateFile(store.snapshot(), "3.4.0")) {
      while (file.measure(1_000)) {
        // once more
      }
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      byte[] buffer = new byte[1 << 16];
      for (int count = file.read(buffer); count > 0; count = file.read(buffer)) {
        bytes.write(buffer, 0, count);
      }
      return bytes.toByteArray();
    }
  }
}
