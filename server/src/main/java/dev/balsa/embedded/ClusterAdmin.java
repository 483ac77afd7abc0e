package dev.balsa.embedded;

import com.google.protobuf.ByteString;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Reply;
import dev.balsa.server.api.wire.AutopilotMethods;
import dev.balsa.server.api.wire.ShrinkAttempts;
import dev.balsa.server.state.command.ClusterStatusProto.SetVotersRequest;
import dev.balsa.server.storage.archive.Recipients;
import dev.balsa.wal.disk.FileDisk;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An operator's commands for an application's own code, which then needs neither {@code balsactl}
 * nor a client port. With authentication, the client's user needs the role {@code root}. The
 * methods block, and throw the client's exceptions. Thread-safe.
 *
 * <pre>{@code
 * new ClusterAdmin(balsa.client()).saveSnapshot(Path.of("/backups/monday.db"));
 * }</pre>
 */
public final class ClusterAdmin {

  static final String BACKUP_CHOICE =
      "backups of an encrypted member need a choice: call flag(\"balsa-backup-recipient\", KEY) with a"
          + " public key of age for encrypted backups, or flag(\"balsa-backup-unencrypted\", \"true\")"
          + " for plain backups";

  private final BalsaClient client;

  /** Sends the commands through a client, usually {@link EmbeddedBalsa#client()}. */
  public ClusterAdmin(BalsaClient client) {
    this.client = client;
  }

  /**
   * Sets the number of voters that a self-managing cluster keeps. Returns when the number is
   * stored; promotions and demotions follow. The members' settings no longer change it. To go down
   * to one machine, use {@link #shrinkTo}.
   */
  public ClusterReport setVoters(int count) {
    SetVotersRequest request = SetVotersRequest.newBuilder().setVoters(count).build();
    return ClusterReport.of(
        client.raw().write(AutopilotMethods.SET_VOTERS, request).await(), SettingNames.BUILDER);
  }

  /**
   * Makes one member of a self-managing cluster the only one. Call it on any member while a
   * majority of the voters runs, including the one to keep. After a failure, call it again; the
   * kept member always gives the final answer.
   *
   * <p>When it returns, the other machines can be switched off in any order. Their members have
   * been removed: they stop, keep their directories, and refuse to start with them. The kept member
   * restarts with its old settings or with only its directory. It gets three voters again when two
   * instances with empty directories join it, as do those with a temporary directory at any start.
   *
   * @param memberName as in {@link ClusterReport#members()}, or the member's ID if names are equal
   * @throws dev.balsa.client.InvalidRequestException if there is no such member, if it is down or
   *     damaged, if its data are temporary and another's are not, or if membership changes are
   *     paused
   */
  public ClusterReport shrinkTo(String memberName) {
    return ClusterReport.of(
        ShrinkAttempts.run(
            memberName,
            OutcomeUnknownException.class,
            request -> client.raw().write(AutopilotMethods.SHRINK_TO, request).await()),
        SettingNames.BUILDER);
  }

  /**
   * Saves a member's store as {@code balsactl snapshot save} does. It has every write that was
   * acknowledged before the call, which takes a quorum. The file gets its name when it is complete
   * and synced. Only its owner can read it. If the member is encrypted, the file is encrypted to
   * its {@code balsa-backup-recipient}, unless it has the flag {@code balsa-backup-unencrypted}.
   *
   * @return its size in bytes
   * @throws FileAlreadyExistsException instead of replacing a file
   * @throws IllegalStateException if an encrypted member has neither of those flags
   */
  public long saveSnapshot(Path file) throws IOException {
    return save(file, client.maintenance()::snapshot);
  }

  /**
   * As {@link #saveSnapshot}, but only a login needs a quorum. It rescues the member's data, which
   * may lack acknowledged writes.
   */
  public long saveLastCopy(Path file) throws IOException {
    return save(file, out -> client.maintenance().snapshotOfLastCopy(out, _ -> {}));
  }

  private long save(Path file, Function<OutputStream, Reply<Long>> download) throws IOException {
    if (Files.exists(file)) {
      throw new FileAlreadyExistsException(file.toString(), null, "the file exists already");
    }
    Recipients recipients = recipients();
    Path directory = file.toAbsolutePath().getParent();
    Path partial = Files.createTempFile(directory, file.getFileName() + ".", ".part");
    try {
      try (OutputStream plain = new FileOutputStream(partial.toFile());
          OutputStream out =
              recipients.isEmpty()
                  ? plain
                  : Channels.newOutputStream(recipients.seal(Channels.newChannel(plain)))) {
        download.apply(out).await();
      }
      try (FileOutputStream complete = new FileOutputStream(partial.toFile(), true)) {
        complete.getFD().sync();
      }
      Files.move(partial, file);
      new FileDisk().syncDirectory(directory);
      return Files.size(file);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /** Asks the member to whom its backups have to be encrypted. */
  private Recipients recipients() {
    StatusRequest request = StatusRequest.getDefaultInstance();
    StatusResponse status = client.raw().read(MaintenanceGrpc.getStatusMethod(), request).await();
    Optional<ByteString> keys = WireExtension.BACKUP_RECIPIENTS.bytesIn(status);
    if (keys.isEmpty()) {
      return Recipients.NONE;
    } else if (keys.get().isEmpty()) {
      throw new IllegalStateException(BACKUP_CHOICE);
    }
    return new Recipients(List.of(keys.get().toStringUtf8().split(",", -1)));
  }
}
