package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.MvccException;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Identities;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * A snapshot of Balsa or etcd in a file, or in an object of a bucket.
 *
 * @param id from its checksum, so two members have the same only if they have the same content
 * @param time when the file was written
 */
public record SavedSnapshot(
    BackupStore file, Identities identities, long id, Instant time, boolean isEncrypted)
    implements RestorableState {

  /**
   * Reads the whole file, to know whether it is intact.
   *
   * @param scratch a decrypted copy goes into this directory, or one above it
   */
  public static SavedSnapshot verify(
      BackupStore file, Instant time, Identities identities, Path scratch) throws IOException {
    boolean encrypted = BackupFile.isSealed(file.open(BackupStore.ITSELF));
    if (encrypted && identities.isEmpty()) {
      throw new IOException("it is encrypted, and --balsa-backup-identity is not set");
    }
    try (BackupFile backup =
        BackupFile.open(file, BackupStore.ITSELF, encrypted, identities, scratch)) {
      if (!backup.hasChecksum()) {
        throw new IOException(
            "it has no checksum at its end, so it is truncated or was copied from a data directory;"
                + " such a copy needs balsautl snapshot restore --skip-hash-check");
      }
      backup.verifyChecksum(RestoreProgress.NONE);
      long id = backup.checksumPrefix() | 1;
      return new SavedSnapshot(file, identities, id, time, encrypted);
    } catch (MvccException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** A snapshot does not name its founding, so it is related only to its own copies. */
  @Override
  public List<Long> foundings() {
    return List.of(id);
  }

  @Override
  public long freshness() {
    return Long.MAX_VALUE;
  }

  @Override
  public Restored restore(RestoreConfig config, long wallMicros, long issued) throws IOException {
    Path scratch = config.dataDir().toAbsolutePath();
    try (BackupFile backup =
        BackupFile.open(file, BackupStore.ITSELF, isEncrypted, identities, scratch)) {
      RestoredMemberWriter.Result result =
          new RestoredMemberWriter(config, RestoreProgress.NONE, true)
              .run(
                  backup,
                  RevisionPolicy.raise(1, wallMicros, issued, 0),
                  RestoredMemberWriter.Finish.NOTHING);
      return new Restored(result, 0, 0, List.of(), List.of());
    } catch (MvccException e) {
      throw new IOException("cannot restore " + file + ": " + e.getMessage(), e);
    }
  }
}
