package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.server.api.wire.AutopilotMethods;
import dev.balsa.server.state.command.ClusterStatusProto.SetVotersRequest;
import dev.balsa.wal.disk.FileDisk;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An operator's commands for a cluster that {@code balsactl} cannot reach, because its members have
 * no client port. With authentication, the client's user needs the role {@code root}. The methods
 * block, and throw the client's exceptions. Thread-safe.
 *
 * <pre>{@code
 * new ClusterAdmin(balsa.client()).saveSnapshot(Path.of("/backups/monday.db"));
 * }</pre>
 */
public final class ClusterAdmin {

  private final BalsaClient client;

  /** Sends the commands through a client, usually {@link EmbeddedBalsa#client()}. */
  public ClusterAdmin(BalsaClient client) {
    this.client = client;
  }

  /**
   * Sets the number of voters that a self-managing cluster keeps. Returns when the number is
   * stored; promotions and demotions follow.
   */
  public ClusterReport setVoters(int count) {
    SetVotersRequest request = SetVotersRequest.newBuilder().setVoters(count).build();
    return ClusterReport.of(client.raw().write(AutopilotMethods.SET_VOTERS, request).await());
  }

  /**
   * Saves a member's store as {@code balsactl snapshot save} does. Only a login needs a quorum. The
   * file gets its name when it is complete and synced. It is not encrypted, and only its owner can
   * read it.
   *
   * @return its size in bytes
   * @throws FileAlreadyExistsException instead of replacing a file
   */
  public long saveSnapshot(Path file) throws IOException {
    if (Files.exists(file)) {
      throw new FileAlreadyExistsException(file.toString(), null, "the file exists already");
    }
    Path directory = file.toAbsolutePath().getParent();
    Path partial = Files.createTempFile(directory, file.getFileName() + ".", ".part");
    try {
      long bytes;
      try (FileOutputStream out = new FileOutputStream(partial.toFile())) {
        bytes = client.maintenance().snapshot(out).await();
        out.getFD().sync();
      }
      Files.move(partial, file);
      new FileDisk().syncDirectory(directory);
      return bytes;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      Files.deleteIfExists(partial);
    }
  }
}
