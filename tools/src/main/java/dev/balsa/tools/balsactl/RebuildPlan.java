package dev.balsa.tools.balsactl;

import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * The member that is being rebuilt. The plan is stored in a file beside the data directory from
 * before the first change until after the last one. In between there is no other source: the
 * cluster no longer lists the member, and the directory may be unreadable.
 *
 * <pre>
 *   9d635b00fab73de3         its id
 *   m2                       its name
 *   http://10.0.0.2:2380     where other members reach it
 *   voter                    or learner
 * </pre>
 *
 * @param id of the damaged member, which is removed
 * @param peerUrls where other members reach it, separated by commas
 */
record RebuildPlan(long id, String name, String peerUrls, boolean learner) {

  private static final String SUFFIX = ".rebuild";
  private static final int LINES = 4;

  static Path file(Path dataDir) {
    Path plain = dataDir.toAbsolutePath().normalize();
    return plain.resolveSibling(plain.getFileName() + SUFFIX);
  }

  static Optional<RebuildPlan> load(Path dataDir) throws IOException {
    Path file = file(dataDir);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    List<String> lines = Files.readAllLines(file, StandardCharsets.UTF_8);
    if (lines.size() != LINES) {
      throw new UserError(UserError.FAILED, file + " is not a valid rebuild plan");
    }
    return Optional.of(
        new RebuildPlan(
            CtlCommand.hexId(lines.get(0), "id in " + file),
            lines.get(1),
            lines.get(2),
            lines.get(3).equals("learner")));
  }

  /** Writes the plan durably: returns after its directory entry is synced, too. */
  void save(Path dataDir) throws IOException {
    Path file = file(dataDir);
    Path written = file.resolveSibling(file.getFileName() + ".tmp");
    List<String> lines =
        List.of(Long.toHexString(id), name, peerUrls, learner ? "learner" : "voter");
    Files.write(written, lines, StandardCharsets.UTF_8);
    try (FileChannel channel = FileChannel.open(written, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    new FileDisk().syncDirectory(file.getParent());
  }

  static void remove(Path dataDir) throws IOException {
    Files.deleteIfExists(file(dataDir));
  }
}
