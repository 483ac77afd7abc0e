package dev.balsa.tools.balsautl;

import dev.balsa.server.state.apply.RevisionClock;
import dev.balsa.server.state.history.Moment;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.restore.BackupFile;
import dev.balsa.server.storage.restore.BackupListing;
import dev.balsa.server.storage.restore.BackupReader;
import dev.balsa.server.storage.restore.RestoreConfig;
import dev.balsa.server.storage.restore.RestoredMemberWriter;
import dev.balsa.server.storage.restore.RevisionPolicy;
import dev.balsa.tools.output.Program;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "restore",
    description =
        "Creates a data directory from a Balsa or etcd snapshot, with all keys,"
            + " leases, users and roles. The old membership is not"
            + " restored: the directory belongs to a new cluster.",
    footer = {
      "",
      "One member:",
      "  balsautl snapshot restore backup.db --data-dir m1.etcd",
      "Three members, each on its own machine, all from the same file:",
      "  balsautl snapshot restore backup.db --name m1 --data-dir m1.etcd \\",
      "    --initial-cluster m1=http://a:2380,m2=http://b:2380,m3=http://c:2380 \\",
      "    --initial-advertise-peer-urls http://a:2380",
      "Without --initial-cluster, the result is a single-member cluster; a member whose"
          + " flags list other members refuses to start on it and prints what to do.",
      "A point in time from a member's --balsa-backup-dir, such as before an accidental delete:",
      "  balsautl snapshot restore --backup-dir backups --at 09:30 --data-dir m1.etcd",
      "  balsautl snapshot restore --backup-dir backups --data-dir m1.etcd \\",
      "    --before 'delete app/*'",
      "The revision is raised and the history compacted, so that fencing tokens keep growing and"
          + " watchers reload. To read the history, as undo --from-server --to does, add"
          + " --bump-revision 0.",
    })
final class RestoreCommand implements Callable<Integer>, Program.Action {

  @Parameters(paramLabel = "FILE", arity = "0..1", description = "The snapshot.")
  private Path file;

  @Mixin private MomentFlags moment;
  @Mixin private IdentityFlag identity;
  @Mixin private ClusterFlags cluster;

  @Option(
      names = "--unencrypted",
      description = "Restore an encrypted backup into a data directory that is not encrypted.")
  private boolean unencrypted;

  @Option(
      names = "--skip-hash-check",
      description = {
        "Accept a file with a missing or wrong checksum, such as one copied from a data directory."
      })
  private boolean skipHashCheck;

  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      description =
          "Increase the revision by at least this amount, and at least as far as by default;"
              + " requires --mark-compacted. 0 keeps the revision and the history.")
  private Long bumpBy;

  @Option(
      names = "--mark-compacted",
      description = {
        "Mark the bumped revision as compacted, which cancels watchers of older revisions;"
            + " requires --bump-revision."
      })
  private boolean markCompacted;

  @Option(
      names = "--initial-memory-map-size",
      paramLabel = "BYTES",
      description = "No effect; accepted because etcdutl has it.")
  @SuppressWarnings("UnusedVariable")
  private long mapBytes;

  @Mixin private OutputFlags output;

  @Override
  public Integer call() throws IOException {
    long amount = bumpBy == null ? 0 : bumpBy;
    if (amount < 0 || (amount > 0) != markCompacted) {
      throw output.usageError(
          "--bump-revision (greater than 0) and --mark-compacted must be used together");
    }
    String conflict = moment.conflict();
    if (conflict == null && (file == null) == (moment.backupDir() == null)) {
      conflict = "specify either FILE or --backup-dir";
    }
    if (conflict != null) {
      throw output.usageError(conflict);
    }
    checkEncryption();
    RestoreConfig config = cluster.restoredMemberConfig();
    PrintWriter err = output.err();
    RestoredMemberWriter.Result result =
        file == null ? fromArchive(config, err) : fromFile(config, err);
    report(result, output);
    if ((bumpBy == null || bumpBy > 0) && RevisionClock.isAhead(result.revision(), nowMicros())) {
      err.println(
          "this revision is ahead of the clock, which orders restores and passes a billion in 2.8"
              + " hours; until it has caught up, give another restore a --bump-revision that leads"
              + " beyond this one");
    }
    return 0;
  }

  private static long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  /** A backup does not say whether its member was encrypted, so the operator has to. */
  private void checkEncryption() throws IOException {
    if (unencrypted && cluster.hasKey()) {
      throw output.usageError("--unencrypted contradicts the encryption key: remove one of them");
    }
    if (identity.isGiven()
        && !unencrypted
        && !cluster.hasKey()
        && (file == null || (Files.isRegularFile(file) && BackupFile.isSealed(file)))) {
      throw new UtlException(
          "this would write an encrypted backup to disk in plain text: add the member's"
              + " --balsa-encryption-key-file or --balsa-encryption-command, or else --unencrypted");
    }
  }

  private RestoredMemberWriter.Result fromArchive(RestoreConfig config, PrintWriter err)
      throws IOException {
    Moment at;
    LastChange before;
    try {
      at = moment.moment();
      before = moment.before();
    } catch (IllegalArgumentException e) {
      throw output.usageError(e.getMessage());
    }
    try (BackupStore store = BackupStores.open(moment.backupDir())) {
      // The backups of earlier restores count even if this machine's clock is behind theirs.
      long issued = BackupListing.ofAll(store.list()).highestRevision();
      BackupReader reader =
          new BackupReader(store, identity.identities(), config.dataDir().toAbsolutePath());
      return new ArchiveRestore(reader, moment.cluster(), err)
          .run(at, before, config, revisions(config, issued));
    }
  }

  private RestoredMemberWriter.Result fromFile(RestoreConfig config, PrintWriter err)
      throws IOException {
    try (BackupFile backup =
        BackupFile.open(file, identity.identities(), config.dataDir().toAbsolutePath())) {
      return new RestoredMemberWriter(config, ProgressReporter.on(err), !skipHashCheck)
          .run(backup, revisions(config, 0), RestoredMemberWriter.Finish.NOTHING);
    }
  }

  private RevisionPolicy revisions(RestoreConfig config, long issued) {
    if (bumpBy == null) {
      return raise(config, issued, 0);
    }
    return bumpBy == 0 ? RevisionPolicy.KEEP : raise(config, issued, bumpBy);
  }

  /** Gives a revision that no client has seen. */
  static RevisionPolicy raise(RestoreConfig config, long issued, long minGain) {
    return RevisionPolicy.raise(config.size(), nowMicros(), issued, minGain);
  }

  static void report(RestoredMemberWriter.Result result, OutputFlags output) {
    RestoreConfig config = result.config();
    RestoreConfig.Membership cluster = result.membership();
    output.printDone(
        new OutputFlags.Row()
            .put("DATA DIR", "dataDir", config.dataDir().toString())
            .put("walDir", config.walDir().toString())
            .put("NAME", "name", config.name())
            .put("MEMBER ID", "memberId", Long.toHexString(cluster.self().id()))
            .put("CLUSTER ID", "clusterId", Long.toHexString(cluster.clusterId()))
            .put("REVISION", "revision", result.revision())
            .put("compactRevision", result.compactRevision())
            .put("KEYS", "keys", result.keys())
            .put("LEASES", "leases", result.leases()),
        "%s is ready: revision %d, keys: %d, leases: %d. It is for member %s (%x) of the new cluster %x."
            .formatted(
                config.dataDir(),
                result.revision(),
                result.keys(),
                result.leases(),
                config.name(),
                cluster.self().id(),
                cluster.clusterId()));
  }
}
