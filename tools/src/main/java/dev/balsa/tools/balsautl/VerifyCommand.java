package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.restore.BackupFile;
import dev.balsa.server.storage.restore.BoltBackend;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "verify",
    description =
        "Verifies a snapshot without restoring it: the checksum at its end, every page, and"
            + " the history (no revision above the compacted one is missing, and the versions of"
            + " each key are consecutive). For an encrypted backup without the key, only"
            + " checksums are verified.")
final class VerifyCommand implements Callable<Integer> {

  @Parameters(paramLabel = "FILE", arity = "0..1", description = "The snapshot.")
  private Path file;

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR|URL",
      description =
          "Instead of FILE: verify all backups and the archived log in this directory or s3://BUCKET/PREFIX.")
  private String backupDir;

  @Mixin private IdentityFlag identity;

  @Option(names = "--skip-hash-check", description = "Do not require the checksum at the end.")
  private boolean skipHashCheck;

  @Mixin private OutputFlags output;

  @Override
  public Integer call() throws IOException {
    if ((file == null) == (backupDir == null)) {
      throw output.usageError("specify either FILE or --backup-dir");
    }
    PrintWriter err = output.err();
    if (file == null) {
      try (BackupStore store = BackupStores.open(backupDir)) {
        ArchiveVerify all = new ArchiveVerify(store, identity.identities(), err);
        output.print(List.of("FILE", "FOUND"), all.run());
        return all.isIntact() ? 0 : BalsaUtl.FAILED;
      }
    }
    try (BackupFile backup = BackupFile.open(file, identity.identities())) {
      if (!skipHashCheck) {
        backup.verifyChecksum(ProgressReporter.on(err));
      }
      long records = backup.checkPages(ProgressReporter.on(err)).getOrDefault("key", 0L);
      try (Store store = history(backup, err, records)) {
        print(store);
      }
    }
    return 0;
  }

  private static Store history(BackupFile backup, PrintWriter err, long records) {
    try (ProgressReporter progress = new ProgressReporter(err, "reading", "revisions", records)) {
      return Store.open(
          new BoltBackend(backup.bolt()), StoreConfig.DEFAULT.withRebuildProgress(progress));
    }
  }

  private void print(Store store) {
    output.print(
        new OutputFlags.Row()
            .put("SNAPSHOT", "ok", true, "ok")
            .put("checksum", !skipHashCheck)
            .put("REVISION", "revision", store.view().revision())
            .put("COMPACTED", "compactRevision", store.view().compactRevision())
            .put("KEYS", "keys", store.view().keyCount())
            .put("LEASES", "leases", store.leases().size()));
  }
}
