package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.restore.BackupFile;
import dev.balsa.server.storage.restore.BoltBackend;
import dev.balsa.server.storage.restore.RestoreConfig;
import dev.balsa.server.storage.restore.RestoredMemberWriter;
import dev.balsa.server.storage.restore.RevisionPolicy;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.tools.output.Program;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "migrate",
    description =
        "Creates a Balsa data directory from that of a stopped etcd member: its bbolt file"
            + " and any newer log entries. Keys, history, revisions, leases, users and roles are"
            + " preserved. etcd's directory is not modified.",
    footer = {
      "",
      "  systemctl stop etcd",
      "  balsautl migrate --from-data-dir /var/lib/etcd/default --data-dir /var/lib/balsa",
      "  balsa --data-dir /var/lib/balsa",
      "",
      "For a multi-member cluster, repeat --from-data-dir for all members, or at least a"
          + " majority; the one with the most up-to-date log is used. Create every new member's"
          + " directory from the same sources, with --name, --initial-cluster and"
          + " --initial-advertise-peer-urls as for snapshot restore.",
      "To roll back: run etcdctl snapshot save against Balsa, then etcdctl snapshot"
          + " restore, and start etcd.",
    })
final class MigrateCommand implements Callable<Integer>, Program.Action {

  @Option(
      names = "--from-data-dir",
      paramLabel = "DIR",
      required = true,
      description = "etcd's data directory; repeat for each available member.")
  private List<Path> fromDataDirs;

  @Option(
      names = "--from-wal-dir",
      paramLabel = "DIR",
      description =
          "etcd's log directory, if it ran with --wal-dir; one per --from-data-dir, in the"
              + " same order.")
  private List<Path> fromWalDirs = List.of();

  @Mixin private ClusterFlags cluster;
  @Mixin private OutputFlags output;

  @Override
  public Integer call() throws IOException {
    if (!fromWalDirs.isEmpty() && fromWalDirs.size() != fromDataDirs.size()) {
      throw output.usageError(
          "specify --from-wal-dir once for each --from-data-dir, or not at all");
    }
    RestoreConfig config = cluster.memberConfig();
    PrintWriter err = output.err();
    Source source = choose(err);
    try (BackupFile file = BackupFile.open(source.db())) {
      BoltBackend state = new BoltBackend(file.bolt());
      printReplaySummary(source.tail(), members(state), err);
      RevisionPolicy revisions =
          isMinorityOf(members(state)) ? RestoreCommand.raise(config, 0, 0) : RevisionPolicy.KEEP;
      RestoredMemberWriter.Result result =
          new RestoredMemberWriter(config, ProgressReporter.on(err), false)
              .run(file, revisions, source.tail()::replay);
      RestoreCommand.report(result, output);
    }
    return 0;
  }

  /** A member of the old cluster. */
  private record Source(Path dataDir, Path db, EtcdLogReplay tail) {}

  private Source choose(PrintWriter err) throws IOException {
    Source best = null;
    for (int i = 0; i < fromDataDirs.size(); i++) {
      Source next = read(fromDataDirs.get(i), fromWalDirs.isEmpty() ? null : fromWalDirs.get(i));
      if (fromDataDirs.size() > 1) {
        err.println("the log in " + next.dataDir() + " ends at " + next.tail().end());
      }
      if (best != null && best.tail().clusterId() != next.tail().clusterId()) {
        throw new UtlException(
            best.dataDir() + " and " + next.dataDir() + " belong to different clusters");
      }
      best = best == null || next.tail().isAheadOf(best.tail()) ? next : best;
    }
    if (fromDataDirs.size() > 1) {
      err.println("using the data in " + best.dataDir());
    }
    return best;
  }

  private static Source read(Path dataDir, Path walDir) throws IOException {
    Path db = EtcdStub.storePath(DirectoryEntry.MEMBER.in(dataDir));
    boolean balsas = !MemberFiles.of(new FileDisk(), dataDir).stores().isEmpty();
    if (EtcdStub.isInstalled(new FileDisk(), DirectoryEntry.MEMBER.in(dataDir))) {
      throw new UtlException(
          dataDir + " was already taken over by Balsa: start Balsa on it, or run convert-to-etcd");
    }
    if (!Files.exists(db)) {
      throw new UtlException(
          balsas
              ? dataDir + " is already a Balsa data directory: start Balsa on it"
              : dataDir + " is not an etcd data directory: it has no member/snap/db");
    }
    StoppedMemberDirectories member = StoppedMemberDirectories.in(dataDir, walDir).withLog();
    DirectoryLock lock = member.lockToRead();
    try (lock;
        BackupFile file = BackupFile.open(db)) {
      long index = index(new BoltBackend(file.bolt()));
      if (index <= 0 && balsas) {
        throw new UtlException(
            dataDir
                + " is a Balsa data directory on which etcd was started by mistake; no data"
                + " was lost: start Balsa on it, or run convert-to-etcd to return it to etcd");
      } else if (index < 0) {
        throw new UtlException(db + " does not record the index of its last applied log entry");
      }
      return new Source(dataDir, db, EtcdLogReplay.read(new FileDisk(), member.walDir(), index));
    }
  }

  private void printReplaySummary(EtcdLogReplay tail, int members, PrintWriter err) {
    err.println(tail.size() + " log entries are newer than the bbolt file and will be applied");
    if (members > 1 && tail.undecided() > 0) {
      err.println(
          tail.undecided()
              + " of them were not marked as committed yet; they are kept, as etcd keeps them when"
              + " it starts again");
    }
    if (isMinorityOf(members)) {
      err.println(
          "only "
              + fromDataDirs.size()
              + " of the cluster's "
              + members
              + " members were specified; without a majority, acknowledged writes may be missing,"
              + " so the revision is raised and the history compacted");
    }
    err.flush();
  }

  private boolean isMinorityOf(int members) {
    return fromDataDirs.size() <= members / 2;
  }

  private static int members(BoltBackend state) {
    int[] count = {0};
    state.scan(Space.MEMBERS, null, null, (key, value) -> ++count[0] > 0);
    return count[0];
  }

  /** The last entry of the log that the store has applied; -1 if it has none. */
  private static long index(BoltBackend state) {
    byte[] index = state.get(Space.META, "consistent_index".getBytes(StandardCharsets.US_ASCII));
    if (index == null || index.length != Long.BYTES) {
      return -1;
    }
    return ByteBuffer.wrap(index).getLong();
  }
}
