package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.backend.Space;
import dev.balsa.mvcc.bolt.BoltCursor;
import dev.balsa.mvcc.bolt.BoltFile;
import dev.balsa.server.storage.restore.BackupFile;
import dev.balsa.server.storage.restore.BoltBackend;
import dev.balsa.tools.output.Sizes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.zip.CRC32C;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code balsautl snapshot status}: the same output as etcdutl's, from the same bytes.
 */
@Command(
    name = "status",
    description =
        "Prints a snapshot's hash (as etcdutl computes it), last revision, number of keys,"
            + " size and storage version (empty before 3.6). Checks every page.")
final class StatusCommand implements Callable<Integer> {

  private static final byte[] STORAGE_VERSION =
      "storageVersion".getBytes(StandardCharsets.US_ASCII);

  @Parameters(paramLabel = "FILE", description = "The snapshot.")
  private Path file;

  @Mixin private IdentityFlag identity;
  @Mixin private OutputFlags output;

  private final CRC32C hash = new CRC32C();
  private long versions;
  private long revision;
  private long records;

  @Override
  public Integer call() throws IOException {
    try (BackupFile backup = BackupFile.open(file, identity.identities())) {
      BoltFile bolt = backup.bolt();
      readAll(backup);
      long keys = LiveKeyCounter.count(bolt, versions, Runtime.getRuntime().maxMemory() / 2);
      byte[] version = new BoltBackend(bolt).get(Space.META, STORAGE_VERSION);
      String versionText = version == null ? "" : new String(version, StandardCharsets.UTF_8);
      output.print(
          new OutputFlags.Row()
              .put("HASH", "hash", hash.getValue(), Long.toHexString(hash.getValue()))
              .put("REVISION", "revision", revision)
              .put("TOTAL KEYS", "totalKey", keys)
              .put("TOTAL SIZE", "totalSize", bolt.sizeBytes(), Sizes.text(bolt.sizeBytes()))
              .put("VERSION", "version", versionText)
              .field("hash", "Hash")
              .field("revision", "Revision")
              .field("totalKey", "Keys")
              .field("totalSize", "Size")
              .field("version", "Version"));
    }
    return 0;
  }

  private void readAll(BackupFile backup) throws IOException {
    PrintWriter err = output.err();
    long total =
        backup.checkPages(ProgressReporter.on(err)).values().stream()
            .mapToLong(Long::longValue)
            .sum();
    try (ProgressReporter progress = new ProgressReporter(err, "reading", "records", total)) {
      for (String bucket : backup.bolt().buckets()) {
        read(backup.bolt(), bucket, progress);
      }
    }
  }

  private void read(BoltFile bolt, String bucket, ProgressReporter progress) throws IOException {
    hash.update(bucket.getBytes(StandardCharsets.UTF_8));
    BoltCursor cursor = bolt.cursor(bucket, null);
    while (cursor.next()) {
      hash.update(cursor.key());
      hash.update(cursor.value());
      progress.accept(++records);
      if (bucket.equals("key") && cursor.key().length >= Long.BYTES) {
        revision = ByteBuffer.wrap(cursor.key()).getLong();
        versions++;
      }
    }
  }
}
