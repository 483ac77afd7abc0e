package dev.balsa.tools.balsactl;

import dev.balsa.client.BalsaException;
import dev.balsa.tools.output.Sizes;
import dev.balsa.wal.disk.BackupDisk;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.DiskOutputStream;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl snapshot …}; those that need no server belong to balsautl. */
@Command(
    name = "snapshot",
    description = "Backs up a running server. For status and restore see balsautl.")
final class SnapshotCommand extends CtlCommand {

  @Command(
      name = "save",
      description =
          "Saves a server's data to a file, which is renamed into place once it is complete.")
  int save(@Parameters(paramLabel = "FILE", arity = "0..*") List<String> arguments)
      throws IOException {
    exactly(1, arguments, "snapshot save expects one argument <filename>");
    if (ctl().flags().endpoints().size() != 1) {
      throw new UserError(
          UserError.BAD_ARGS,
          "snapshot must be requested to one selected node, not multiple "
              + ctl().flags().endpoints());
    }
    Path file = Path.of(arguments.get(0));
    Path part = Path.of(arguments.get(0) + ".part");
    Files.deleteIfExists(part);
    // Readable by the owner only: it holds secrets.
    try (DiskFile out = new FileDisk().open(part, Disk.Access.CREATE)) {
      // It syncs in steps, so that a member on the same disk does not wait for the whole file.
      Counted counted = new Counted(new DiskOutputStream(out));
      client().maintenance().snapshot(counted, counted::measured).await();
      out.sync();
    } catch (BalsaException | UncheckedIOException e) {
      Files.deleteIfExists(part);
      throw new UserError(UserError.FAILED, "failed to save snapshot: " + e.getMessage());
    } catch (IOException e) {
      Files.deleteIfExists(part); // release the disk space that the incomplete file takes
      throw e;
    }
    terminal().progress("");
    Disk disk =
        new BackupDisk(
            new FileDisk(),
            (directory, why) ->
                terminal()
                    .printError(
                        "%s cannot be synced (%s): the file may be missing after a power failure"
                            .formatted(directory, why.getMessage())));
    disk.rename(part, file);
    disk.syncDirectory(file.toAbsolutePath().getParent());
    terminal().println(RawBytes.of("Snapshot saved at " + file));
    return 0;
  }

  /** Reports how many bytes have arrived. */
  private final class Counted extends OutputStream {

    private static final long STEP_BYTES = 16 << 20;
    private final OutputStream out;
    private long bytes;
    private long shown;
    private long total;

    private Counted(OutputStream out) {
      this.out = out;
    }

    void measured(long totalBytes) {
      total = totalBytes;
      if (total >= STEP_BYTES) {
        terminal().progress(Sizes.text(total) + " measured");
      }
    }

    @Override
    public void write(int octet) throws IOException {
      write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] buffer, int from, int length) throws IOException {
      out.write(buffer, from, length);
      bytes += length;
      if (bytes - shown >= STEP_BYTES) {
        shown = bytes;
        terminal().progress(Sizes.text(bytes) + " of " + Sizes.text(total) + " saved");
      }
    }
  }
}
