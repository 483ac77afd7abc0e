package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.server.storage.restore.BackupFile;
import dev.balsa.server.storage.restore.BoltBackend;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.tools.encryption.EncryptionFlags;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "hashkv",
    description =
        "Prints the hash of the key history up to a revision, as etcdctl endpoint hashkv"
            + " does for a running member. Two hashes are comparable if their revisions and"
            + " compacted revisions match.")
final class HashKvCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "FILE|DIR",
      description =
          "A snapshot, etcd's member/snap/db, or the data directory of a stopped Balsa member.")
  private Path source;

  @Option(
      names = "--rev",
      paramLabel = "REVISION",
      description = "The last revision to include (default: the current one).")
  private long revision;

  @Mixin private IdentityFlag identity;
  @Mixin private EncryptionFlags encryption;
  @Mixin private OutputFlags output;

  @Override
  public Integer call() throws IOException {
    PrintWriter err = output.err();
    if (Files.isDirectory(source)) {
      StoppedMemberDirectories member = StoppedMemberDirectories.in(source, null, encryption);
      DirectoryLock lock = member.lockToRead();
      try (lock;
          Store store = member.openStore(err)) {
        print(store);
      }
    } else {
      try (BackupFile file = BackupFile.open(source, identity.identities());
          ProgressReporter progress = new ProgressReporter(err, "reading", "revisions", 0);
          Store store =
              Store.open(
                  new BoltBackend(file.bolt()),
                  StoreConfig.DEFAULT.withRebuildProgress(progress))) {
        print(store);
      }
    }
    return 0;
  }

  private void print(Store store) {
    HashKv hash = store.view().hashKv(revision);
    output.print(
        new OutputFlags.Row()
            .put("HASH", "hash", Integer.toUnsignedLong(hash.hash()))
            .put("HASH REVISION", "hashRevision", hash.hashRevision())
            .put("COMPACT REVISION", "compactRevision", hash.compactRevision())
            .field("hash", "Hash")
            .field("hashRevision", "Hash revision")
            .field("compactRevision", "Compact revision"));
  }
}
