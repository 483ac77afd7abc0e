package dev.balsa.server.etcdcompat.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.programs.Scratch;
import dev.balsa.raft.Entry;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.state.command.ClusterVersionSetRequest;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.server.storage.store.FailingDisk;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.wal.LogContents;
import dev.balsa.wal.WalLockedException;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import dev.balsa.wal.disk.ForwardingDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EtcdTakeoverTest {

  private static final int PUTS = 20;
  private static final int APPLIED = 15;
  private static final long MAX_LOG_BYTES = 1 << 16;

  private final Path root = Scratch.directory("takeover");
  private final Path etcd = root.resolve("etcd");
  private final Path data = root.resolve("data");
  private final Path member = data.resolve("member");

  @BeforeEach
  void make() throws IOException {
    EtcdFiles.make(etcd, PUTS, APPLIED);
    copy(etcd, data);
  }

  @AfterEach
  void clean() {
    Scratch.delete(root);
  }

  private static LogContents log(Path dataDir) throws IOException {
    return LogContents.read(new FileDisk(), dataDir.resolve("member/wal"), entry -> true);
  }

  private void takeOver(Disk disk) throws IOException {
    new EtcdTakeover(
            disk,
            SystemEnvironment.SYSTEM_CLOCK,
            data,
            member,
            member.resolve("wal"),
            1,
            (others, self) -> "")
        .run();
  }

  private BalsaConfig config() {
    return BalsaConfig.builder().set(MemberSettings.DATA_DIR, data.toString()).build();
  }

  /** Copies without the zeros after the end of a log, which would be 64 MB each time. */
  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Path copy = to.resolve(from.relativize(path).toString());
        if (Files.isDirectory(path)) {
          Files.createDirectories(copy);
          continue;
        }
        try (FileChannel in = FileChannel.open(path, StandardOpenOption.READ);
            FileChannel out =
                FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
          boolean isLog = path.toString().endsWith(".wal");
          in.transferTo(0, isLog ? Math.min(in.size(), MAX_LOG_BYTES) : in.size(), out);
        }
      }
    }
  }

  /** The files below a directory whose names also exist in etcd's. */
  private static SortedMap<String, Integer> contents(Path directory, SortedMap<String, ?> names)
      throws IOException {
    SortedMap<String, Integer> contents = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        String name = directory.relativize(path).toString();
        if (names == null || names.containsKey(name)) {
          contents.put(name, Arrays.hashCode(Files.readAllBytes(path)));
        }
      }
    }
    return contents;
  }

  /**
   * The names of the files, and the owner of the directory that they imply; RocksDB's files count
   * as one.
   */
  private Set<String> names(Path directory) throws IOException {
    Set<String> names = new TreeSet<>();
    try (Stream<Path> paths = Files.walk(directory, 3)) {
      paths.forEach(path -> names.add(directory.relativize(path).toString()));
    }
    names.removeIf(name -> name.matches("member/(store|incoming|removed).*/.*"));
    names.add(Boolean.toString(EtcdStub.isInstalled(new FileDisk(), member)));
    return names;
  }

  private void assertTakenOver(String when) throws IOException {
    List<Entry> expected;
    try (LogContents log = log(etcd)) {
      expected = log.entries();
    }
    try (LogContents log = log(data)) {
      assertEquals(
          new WalMetadata(EtcdFiles.MEMBER, EtcdFiles.CLUSTER, "3.4.44"), log.metadata(), when);
      assertEquals(EtcdFiles.STATE.term(), log.hardState().term(), when);
      assertEquals(EtcdFiles.MEMBER, log.hardState().vote(), when);
      assertEquals(EtcdFiles.FIRST + APPLIED, log.hardState().commit(), when);
      long mark = log.snapshot().index();
      assertEquals(expected.subList((int) mark, expected.size()), log.entries(), when);
    }
    try (StoreDirectory home = new StoreDirectory(config(), new FileDisk())) {
      Store store = home.open(0);
      assertEquals(EtcdFiles.FIRST + APPLIED, store.appliedIndex(), when);
      assertEquals(EtcdFiles.STATE.term(), store.appliedTerm(), when);
      assertEquals(1 + APPLIED, store.revision(), when);
      assertEquals(APPLIED, store.view().keyCount(), when);
    }
  }

  @Test
  void aTakeoverSurvivesACrashAtAnyWrite() throws IOException {
    SortedMap<String, Integer> before = contents(etcd, null);
    boolean killed = true;
    Set<Set<String>> found = new HashSet<>();
    int etcds = 0;
    int balsas = 0;
    for (int operations = 0; killed; operations++) {
      Scratch.delete(data);
      copy(etcd, data);
      String when = "killed after " + operations + " operations";
      killed = isKilled(new FailingDisk(operations));
      if (EtcdStub.isEtcds(new FileDisk(), member)) {
        etcds++;
        assertEquals(before, contents(data, before), when);
      } else {
        balsas++;
        assertTrue(EtcdStub.isInstalled(new FileDisk(), member), when);
      }
      if (found.add(names(data))) {
        takeOver(new FileDisk());
        assertTakenOver(when);
      }
    }
    assertTrue(etcds > 10 && balsas > 5, etcds + " and " + balsas);
  }

  private boolean isKilled(Disk disk) throws IOException {
    try {
      takeOver(disk);
      return false;
    } catch (FailingDisk.Killed killed) {
      return true;
    }
  }

  @Test
  void aConversionToEtcdSurvivesACrashAtAnyWrite() throws IOException {
    takeOver(new FileDisk());
    Path taken = root.resolve("taken");
    copy(data, taken);
    boolean killed = true;
    Set<Set<String>> found = new HashSet<>();
    for (int operations = 0; killed; operations++) {
      Scratch.delete(data);
      copy(taken, data);
      String when = "killed after " + operations + " operations";
      try {
        killed = false;
        var unused = new EtcdConverter(config(), new FailingDisk(operations)).run(bytes -> {});
      } catch (FailingDisk.Killed anywhere) {
        killed = true;
      }
      if (!found.add(names(data))) {
        continue; // the next start finds the same as before
      }
      takeOver(new FileDisk());
      assertFalse(Files.exists(member.resolve("snap/tmp-db")), when);
      try (LogContents log = log(data)) {
        assertEquals(EtcdFiles.FIRST + PUTS, log.snapshot().index() + log.entries().size(), when);
        assertEquals(EtcdFiles.STATE.term(), log.hardState().term(), when);
        assertEquals(EtcdFiles.MEMBER, log.hardState().vote(), when);
      }
      try (StoreDirectory home = new StoreDirectory(config(), new FileDisk())) {
        assertEquals(APPLIED, home.open(0).view().keyCount(), when);
      }
    }
  }

  @Test
  void keepsWhatEtcdWroteAfterAnAbandonedTakeover() throws IOException {
    // The takeover has made its store but was not completed; etcd continued to write.
    assertTrue(isKilled(new FailingDisk(20)));
    Scratch.delete(member.resolve("snap"));
    Scratch.delete(member.resolve("wal"));
    Path later = root.resolve("later");
    EtcdFiles.make(later, PUTS + 5, PUTS + 5);
    copy(later.resolve("member/snap"), member.resolve("snap"));
    copy(later.resolve("member/wal"), member.resolve("wal"));
    takeOver(new FileDisk());
    try (StoreDirectory home = new StoreDirectory(config(), new FileDisk())) {
      assertEquals(PUTS + 5, home.open(0).view().keyCount());
    }
  }

  @Test
  void refusesATakeoverWithoutSpaceForBothStores() throws IOException {
    SortedMap<String, Integer> before = contents(data, null);
    Disk almostFull =
        new ForwardingDisk(new FileDisk()) {
          @Override
          public long usableBytes(Path directory) {
            return 100;
          }
        };
    String refusal = assertThrows(StartException.class, () -> takeOver(almostFull)).getMessage();
    assertTrue(refusal.startsWith("no space left in " + member), refusal);
    assertTrue(refusal.endsWith(", 100 are usable"), refusal);
    assertEquals(before, contents(data, null));
    takeOver(new FileDisk());
    assertTakenOver("with space");
  }

  @Test
  void keepsTheEndOfALongLogAndCommitsAppliedEntries() throws IOException {
    int puts = 700;
    Scratch.delete(data);
    EtcdFiles.make(data, puts, puts - 1);
    takeOver(new FileDisk());
    try (LogContents log = log(data)) {
      assertEquals(EtcdFiles.FIRST + puts - 1, log.hardState().commit());
      assertEquals(501, log.entries().size());
      assertEquals(EtcdFiles.FIRST + puts, log.snapshot().index() + log.entries().size());
    }
  }

  /** etcd creates an empty store before it finds that the beginning of the log is not there. */
  @Test
  void anEtcdThatWasStartedOnBalsasDirectoryByMistakeDoesNoHarm() throws IOException {
    int puts = 700;
    Scratch.delete(data);
    EtcdFiles.make(data, puts, puts);
    takeOver(new FileDisk());
    EtcdStub.unseal(new FileDisk(), member);
    try (Store empty = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      Files.write(member.resolve("snap/db"), EtcdFiles.file(empty));
    }
    assertTrue(EtcdStub.isEtcds(new FileDisk(), member));
    takeOver(new FileDisk());
    assertTrue(EtcdStub.isInstalled(new FileDisk(), member), "the next etcd refuses to start");
    try (StoreDirectory home = new StoreDirectory(config(), new FileDisk())) {
      assertEquals(puts, home.open(0).view().keyCount());
    }
  }

  /** Otherwise the member would take itself for one of an etcd cluster, and leave its own. */
  @Test
  void anEtcdThatWasStartedOnAYoungDirectoryByMistakeDoesNotMakeItAnEtcds() throws IOException {
    Scratch.delete(data);
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(data).start()) {
      balsa.client().kv().put("a", "1").await();
    }
    Path member = home().resolve("member");
    Files.createDirectories(member.resolve("snap"));
    try (Store empty = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      Files.write(member.resolve("snap/db"), EtcdFiles.file(empty));
    }
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(data).start()) {
      assertEquals("1", balsa.client().kv().get("a").await().orElseThrow().valueText());
    }
    try (LogContents log = log(home())) {
      assertEquals("", log.metadata().etcdRelease());
    }
  }

  /** The data directory of the only member in it. */
  private Path home() throws IOException {
    try (Stream<Path> paths = Files.walk(data)) {
      return paths.filter(path -> path.endsWith("member")).findFirst().orElseThrow().getParent();
    }
  }

  @Test
  void aDirectoryOnWhichAnEtcdWasStartedByMistakeIsConvertedToEtcd() throws IOException {
    Scratch.delete(data);
    EtcdFiles.make(data, PUTS, PUTS);
    takeOver(new FileDisk());
    EtcdStub.unseal(new FileDisk(), member);
    try (Store empty = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      Files.write(member.resolve("snap/db"), EtcdFiles.file(empty));
    }
    EtcdConverter.Result result = new EtcdConverter(config(), new FileDisk()).run(written -> {});
    assertEquals(PUTS + 1, result.revision());
    assertFalse(Files.exists(member.resolve("store")));
    takeOver(new FileDisk());
    try (StoreDirectory home = new StoreDirectory(config(), new FileDisk())) {
      assertEquals(PUTS, home.open(0).view().keyCount());
    }
  }

  @Test
  void refusesTheDirectoryOfARunningEtcd() throws IOException {
    try (LogContents running = log(data)) {
      assertTrue(running.entries().size() > PUTS);
      assertThrows(WalLockedException.class, () -> takeOver(new FileDisk()));
    }
    assertTrue(EtcdStub.isEtcds(new FileDisk(), member));
  }

  @Test
  void aStoreThatIsAheadOfItsLogIsRefused() throws IOException {
    Path shorter = root.resolve("shorter");
    EtcdFiles.make(shorter, APPLIED - 1, 0);
    Scratch.delete(member.resolve("wal"));
    copy(shorter.resolve("member/wal"), member.resolve("wal"));
    StartException refused = assertThrows(StartException.class, () -> takeOver(new FileDisk()));
    assertTrue(refused.getMessage().contains("a part of it is lost"), refused.getMessage());
    assertTrue(EtcdStub.isEtcds(new FileDisk(), member));
  }

  @Test
  void theAdviceForAnUnknownVersionDependsOnWhetherItIsOlderOrNewer() throws IOException {
    Map<String, String> advice =
        Map.of(
            "3.0.0", ": start etcd again", "3.3.0", ": upgrade", "3.8.0", ": use a newer release");
    for (String version : advice.keySet()) {
      Message set = ClusterVersionSetRequest.newBuilder().setVer(version).build();
      Scratch.delete(data);
      EtcdFiles.make(data, 1, 1, List.of(command(CommandKind.CLUSTER_VERSION_SET, set)));
      String refusal =
          assertThrows(StartException.class, () -> takeOver(new FileDisk())).getMessage();
      assertTrue(refusal.contains(advice.get(version)), refusal);
    }
  }

  @Test
  @SuppressWarnings("ReferenceEquality")
  void refusesUnappliedEntriesThatDependOnThePatchRelease() throws IOException {
    byte[] enable = command(CommandKind.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance());
    RequestOp put =
        RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setPrevKv(true)).build();
    byte[] txn = command(CommandKind.TXN, TxnRequest.newBuilder().addSuccess(put).build());
    for (List<byte[]> end : List.of(List.of(txn), List.of(txn, enable), List.of(enable, txn))) {
      Scratch.delete(data);
      EtcdFiles.make(data, PUTS, APPLIED, end);
      if (end.get(0) == txn) {
        takeOver(new FileDisk());
      } else {
        StartException refused = assertThrows(StartException.class, () -> takeOver(new FileDisk()));
        assertTrue(refused.getMessage().contains("stop it with SIGTERM"), refused.getMessage());
      }
    }
  }

  private static byte[] command(CommandKind kind, MessageLite body) {
    return CommandCodec.encode(1, kind, body.toByteArray());
  }

  @Test
  void aSnapshotThatNamesMembersOfAnotherClusterBringsOnlyThoseOfItsConfiguration()
      throws IOException {
    byte[] file;
    try (Store etcd = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      etcd.beginBatch();
      for (long id : new long[] {1, 2, 3}) {
        MemberInfo member = new MemberInfo(id, "m" + id, List.of("u" + id), List.of(), id == 2);
        etcd.putAux(Space.MEMBERS, Long.toHexString(id).getBytes(UTF_8), MemberJson.encode(member));
      }
      etcd.commitBatch(9, 2);
      file = EtcdFiles.file(etcd);
    }
    Members configuration = new Members(List.of(3L), List.of(2L), List.of(), List.of(), false);
    Scratch.delete(data);
    try (StoreDirectory home = new StoreDirectory(config(), new FileDisk())) {
      Store store = home.open(0);
      StoreLocation.Incoming snapshot =
          home.receiveEtcdFile(new SnapshotMetadata(9, 2, configuration));
      snapshot.write(file);
      store.install(snapshot.finish());
      home.installed();
      assertEquals(
          List.of(2L, 3L),
          ClusterState.load(store).snapshot().members().stream().map(MemberInfo::id).toList());
    }
  }
}
