package dev.balsa.tools.balsautl;

import dev.balsa.server.state.history.Moment;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "restore",
    description =
        "Makes a data directory from a snapshot of Balsa or of etcd: every key with its history,"
            + " leases, users and roles, at their old revisions. The members of the old cluster"
            + " stay behind: what starts on the directory is a member of a new cluster.",
    footer = {
      "",
      "One member:",
      "  balsautl snapshot restore backup.db --data-dir m1.etcd",
      "Three members, each on its machine, all from the same file:",
      "  balsautl snapshot restore backup.db --name m1 --data-dir m1.etcd \\",
      "    --initial-cluster m1=http://a:2380,m2=http://b:2380,m3=http://c:2380 \\",
      "    --initial-advertise-peer-urls http://a:2380",
      "Without --initial-cluster the directory is a cluster of its own; a member whose flags name"
          + " others refuses it, and prints what to do.",
      "A moment of a running member's --balsa-backup-dir, such as before a client deleted too"
          + " much:",
      "  balsautl snapshot restore --backup-dir backups --at 09:30 --data-dir m1.etcd",
      "  balsautl snapshot restore --backup-dir backups --data-dir m1.etcd \\",
      "    --before 'delete app/*'",
      "Watchers and caches that outlive the move (such as Kubernetes' informers) must not go on at"
          + " revisions that mean something else now: add --bump-revision 1000000000"
          + " --mark-compacted.",
    })
final class RestoreCommand implements Callable<Integer> {

  @Parameters(paramLabel = "FILE", arity = "0..1", description = "The snapshot.")
  private Path file;

  @Mixin private MomentFlags moment;
  @Mixin private IdentityFlag identity;
  @Mixin private ClusterFlags cluster;

  @Option(
      names = "--skip-hash-check",
      description = {
        "Take a file without a checksum, such as one copied from a data directory, or with a wrong"
            + " one."
      })
  private boolean skipHashCheck;

  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      description = "Move the current revision ahead by so much.")
  private long bumpBy;

  @Option(
      names = "--mark-compacted",
      description = {
        "Mark the revision after the bump as compacted, so that watchers of older ones are told so;"
            + " goes with --bump-revision only, and it with this."
      })
  private boolean markCompacted;

  @Mixin private OutputFlags output;

  @Override
  public Integer call() throws IOException {
    if (bumpBy < 0 || (bumpBy > 0) != markCompacted) {
      throw output.wrongUse(
          "--bump-revision (more than 0) and --mark-compacted are given together or not at all");
    }
    String fault = moment.fault();
    if (fault == null && (file == null) == (moment.backupDir() == null)) {
      fault = "either a FILE is asked for or a --backup-dir";
    }
    if (fault != null) {
      throw output.wrongUse(fault);
    }
    ClusterFlags.Plan plan = cluster.restoredPlan();
    PrintWriter err = output.err();
    RestoredMemberWriter.Result made = file == null ? fromArchive(plan, err) : fromFile(plan, err);
    report(made, output);
    return 0;
  }

  private RestoredMemberWriter.Result fromArchive(ClusterFlags.Plan plan, PrintWriter err)
      throws IOException {
    Moment at;
    LastChange before;
    try {
      at = moment.moment();
      before = moment.before();
    } catch (IllegalArgumentException e) {
      throw output.wrongUse(e.getMessage());
    }
    return ArchiveRestore.of(moment.backupDir(), identity.identities(), moment.cluster(), err)
        .run(at, before, plan, bumpBy);
  }

  private RestoredMemberWriter.Result fromFile(ClusterFlags.Plan plan, PrintWriter err)
      throws IOException {
    try (BackupFile backup =
        BackupFile.open(file, identity.identities(), plan.dataDir().toAbsolutePath())) {
      if (!skipHashCheck) {
        backup.verifyChecksum(err);
      }
      long records = backup.checkPages(err).getOrDefault("key", 0L);
      BoltBackend state = new BoltBackend(backup.bolt());
      return new RestoredMemberWriter(plan, err, records)
          .run(state, bumpBy, RestoredMemberWriter.Finish.NOTHING);
    }
  }

  static void report(RestoredMemberWriter.Result made, OutputFlags output) {
    ClusterFlags.Plan plan = made.plan();
    output.printDone(
        new OutputFlags.Row()
            .put("DATA DIR", "dataDir", plan.dataDir().toString())
            .put("walDir", plan.walDir().toString())
            .put("NAME", "name", plan.name())
            .put("MEMBER ID", "memberId", Long.toHexString(plan.self().id()))
            .put("CLUSTER ID", "clusterId", Long.toHexString(plan.clusterId()))
            .put("REVISION", "revision", made.revision())
            .put("compactRevision", made.compactRevision())
            .put("KEYS", "keys", made.keys())
            .put("LEASES", "leases", made.leases()),
        "%s is ready: revision %d, keys: %d, leases: %d. It is for member %s (%x) of the new cluster %x."
            .formatted(
                plan.dataDir(),
                made.revision(),
                made.keys(),
                made.leases(),
                plan.name(),
                plan.self().id(),
                plan.clusterId()));
  }
}
