package dev.balsa.tools.balsactl;

import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Maintenance;
import dev.balsa.tools.output.FailureText;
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
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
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
  int save(
      @Parameters(paramLabel = "FILE", arity = "0..*") List<String> arguments,
      @Option(
              names = "--last-copy",
              description = "Also save the data of a member without a quorum, which may be old.")
          boolean lastCopy) {
    exactly(1, arguments, "snapshot save expects one argument <filename>");
    if (ctl().flags().endpoints().size() != 1) {
      throw new UserError(
          UserError.INTERRUPTED,
          "snapshot must be requested to one selected node, not multiple "
              + ctl().flags().endpoints());
    }
    String name = arguments.get(0);
    try {
      download(Path.of(name), Path.of(name + ".part"), lastCopy);
    } catch (BalsaException | UncheckedIOException | IOException e) {
      throw new UserError(UserError.INTERRUPTED, "failed to save snapshot: " + BalsaCtl.explain(e));
    }
    terminal().workIsDone();
    terminal().println(RawBytes.of("Snapshot saved at " + name));
    printVersion();
    return 0;
  }

  /** Servers before etcd 3.6 have no storage version. */
  private void printVersion() {
    try {
      String version =
          read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
              .getStorageVersion();
      if (!version.isEmpty()) {
        terminal().println(RawBytes.of("Server version " + version));
      }
    } catch (BalsaException e) {
      terminal().printError("Warning: the server's version is unknown: " + FailureText.of(e));
    }
  }

  private void download(Path file, Path part, boolean lastCopy) throws IOException {
    if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(file.toAbsolutePath() + " is a directory; name a file");
    }
    Files.deleteIfExists(part);
    // Readable by the owner only: it holds secrets.
    try (DiskFile out = new FileDisk().open(part, Disk.Access.CREATE)) {
      // It syncs in steps, so that a member on the same disk does not wait for the whole file.
      Counted counted = new Counted(new DiskOutputStream(out));
      Maintenance maintenance = client().maintenance();
      (lastCopy
              ? maintenance.snapshotOfLastCopy(counted, counted::measured)
              : maintenance.snapshot(counted, counted::measured))
          .await();
      out.sync();
    } catch (BalsaException | UncheckedIOException | IOException e) {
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
