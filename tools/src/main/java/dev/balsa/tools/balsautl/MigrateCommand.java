package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.server.storage.store.EtcdStub;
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
        "Makes a data directory of Balsa from that of a stopped etcd: its bbolt file, and what its"
            + " log has beyond it. Keys, history, revisions, leases, users and roles stay what they"
            + " are. The etcd's directory is only read.",
    footer = {
      "",
      "  systemctl stop etcd",
      "  balsautl migrate --from-data-dir /var/lib/etcd/default --data-dir /var/lib/balsa",
      "  balsa --data-dir /var/lib/balsa",
      "",
      "Of a cluster of several, name the directories of all members, or of a majority, by"
          + " repeating --from-data-dir: the one whose log has all that was acknowledged is taken."
          + " Make every new member's directory from the same ones, with --name, --initial-cluster"
          + " and --initial-advertise-peer-urls as for snapshot restore.",
      "The way back: etcdctl snapshot save from Balsa, etcdctl snapshot restore, etcd.",
    })
final class MigrateCommand implements Callable<Integer> {

  @Option(
      names = "--from-data-dir",
      paramLabel = "DIR",
      required = true,
      description = "The data directory of the etcd; once for each member that is at hand.")
  private List<Path> fromDataDirs;

  @Option(
      names = "--from-wal-dir",
      paramLabel = "DIR",
      description =
          "Where the etcd's log is, if it ran with --wal-dir; as often and in that order.")
  private List<Path> fromWalDirs = List.of();

  @Mixin private ClusterFlags cluster;
  @Mixin private OutputFlags output;

  @Override
  public Integer call() throws IOException {
    if (!fromWalDirs.isEmpty() && fromWalDirs.size() != fromDataDirs.size()) {
      throw output.wrongUse("--from-wal-dir is given once for each --from-data-dir, or never");
    }
    ClusterFlags.Plan plan = cluster.plan();
    PrintWriter err = output.err();
    Source source = choose(err);
    try (BackupFile file = BackupFile.open(source.db())) {
      long records = file.checkPages(err).getOrDefault("key", 0L);
      BoltBackend state = new BoltBackend(file.bolt());
      tell(source.tail(), members(state), err);
      RestoredMemberWriter.Result made =
          new RestoredMemberWriter(plan, err, records).run(state, 0, source.tail()::replay);
      RestoreCommand.report(made, output);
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
      err.println("what " + best.dataDir() + " holds is taken over");
    }
    return best;
  }

  private static Source read(Path dataDir, Path walDir) throws IOException {
    Path db = dataDir.resolve("member").resolve("snap").resolve("db");
    boolean balsas = Files.exists(dataDir.resolve(DataDirectories.MEMBER).resolve("store"));
    if (EtcdStub.isInstalled(new FileDisk(), dataDir.resolve(DataDirectories.MEMBER))) {
      throw new UtlException(
          dataDir + " was an etcd's and is Balsa's now: start Balsa on it, or convert-to-etcd");
    }
    if (!Files.exists(db)) {
      throw new UtlException(
          balsas
              ? dataDir + " is a data directory of Balsa already: start Balsa on it"
              : dataDir + " is no data directory of an etcd: it has no member/snap/db");
    }
    StoppedMemberDirectories member = StoppedMemberDirectories.in(dataDir, walDir).withLog();
    DirectoryLock lock = member.lockToRead();
    try (lock;
        BackupFile file = BackupFile.open(db)) {
      long index = index(new BoltBackend(file.bolt()));
      if (index <= 0 && balsas) {
        throw new UtlException(
            dataDir
                + " is Balsa's, and an etcd was started on it by mistake; its data are all there:"
                + " start Balsa on it, or call convert-to-etcd if etcd is to have it");
      } else if (index < 0) {
        throw new UtlException(db + " does not say up to which entry of the log it goes");
      }
      return new Source(dataDir, db, EtcdLogReplay.read(new FileDisk(), member.walDir(), index));
    }
  }

  private void tell(EtcdLogReplay tail, int members, PrintWriter err) {
    err.println(tail.size() + " entries of the log go beyond the bbolt file and are carried out");
    if (members > 1 && tail.undecided() > 0) {
      err.println(
          tail.undecided()
              + " of them were not marked as committed yet; they are kept, as etcd keeps them when"
              + " it starts again");
    }
    if (fromDataDirs.size() <= members / 2) {
      err.println(
          "named: "
              + fromDataDirs.size()
              + " of the cluster's "
              + members
              + " members; only with a majority is every acknowledged write sure to be there");
    }
    err.flush();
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
