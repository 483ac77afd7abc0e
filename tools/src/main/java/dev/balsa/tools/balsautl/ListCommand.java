package dev.balsa.tools.balsautl;

import dev.balsa.server.storage.archive.Archive;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    description =
        "Prints which moments can be restored from a member's --balsa-backup-dir: a line for each"
            + " backup, and until when the log goes on behind it.")
final class ListCommand implements Callable<Integer> {

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR",
      required = true,
      description = "The directory.")
  private Path directory;

  @Mixin private OutputFlags output;

  @Override
  public Integer call() throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new UtlException(directory + " is no directory");
    }
    ArchiveDirectory archive = new ArchiveDirectory(new FileDisk(), directory);
    ClusterChoice clusters = ClusterChoice.in(directory, archive);
    output.print(
        List.of("BACKUP", "REVISION", "FROM", "UNTIL", "ENTRIES", "MORE", "CLUSTER"),
        Archive.of(archive).restorePaths().stream()
            .map(way -> row(way).put("CLUSTER", "cluster", clusters.clusterOf(way.backup())))
            .toList());
    return 0;
  }

  private static OutputFlags.Row row(Archive.RestorePath way) {
    Instant until = Instant.ofEpochMilli(way.lastMillis()).truncatedTo(ChronoUnit.SECONDS);
    return new OutputFlags.Row()
        .put("BACKUP", "backup", way.backup().text())
        .put("REVISION", "revision", way.backup().revision())
        .put("FROM", "from", way.backup().at().toString())
        .put("UNTIL", "until", until.toString())
        .put("ENTRIES", "entries", way.lastIndex() - way.firstIndex())
        .put("MORE", "obstacle", way.obstacle());
  }
}
