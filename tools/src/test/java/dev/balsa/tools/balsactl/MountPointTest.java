package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.server.storage.store.DataDirectories;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code member rebuild} in a mount namespace in which one of the directories is a mount point. */
@Tag("extended")
@Needs({Program.MOUNT, Program.UNSHARE})
class MountPointTest {

  @TempDir private Path directory;

  private static Process withMountPoint(Path mount, String... command) throws IOException {
    String script = "mount --bind \"$0\" \"$0\"; exec \"$@\"";
    Stream<String> prefix =
        Stream.of("unshare", "--map-root-user", "--mount", "sh", "-ec", script, mount.toString());
    return new ProcessBuilder(Stream.concat(prefix, Stream.of(command)).toList())
        .redirectErrorStream(true)
        .start();
  }

  private static String run(Path mount, String mainClass, String... arguments) throws Exception {
    assumeTrue(withMountPoint(mount, "true").waitFor() == 0, "needs a mount namespace");
    List<String> java = ChildJvm.with().command(mainClass, (Object[]) arguments);
    Process process = withMountPoint(mount, java.toArray(String[]::new));
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }

  @ParameterizedTest
  @ValueSource(strings = {".", "member", "member/wal"})
  void aRebuildAndARestoreLeaveTheMountPointInPlace(String mounted) throws Exception {
    try (EmbeddedBalsa cluster =
        EmbeddedBalsa.builder()
            .members(3)
            .flag("strict-reconfig-check", "false")
            .directory(directory)
            .listen()
            .start()) {
      Path backup = directory.resolve("backup.db");
      try (var out = Files.newOutputStream(backup)) {
        cluster.client().maintenance().snapshot(out).await();
      }
      cluster.member(2).stop();
      Path data = directory.resolve(cluster.member(2).name());
      Path mount = data.resolve(mounted).normalize();
      MemberFiles files = MemberFiles.of(new FileDisk(), data);

      String output =
          run(
              mount,
              BalsaCtl.class.getName(),
              "--endpoints=" + cluster.member(0).endpoint(),
              "--command-timeout=60s",
              "member",
              "rebuild",
              "--data-dir=" + data);
      assertEquals(StartPolicy.Action.FOUND, action(files));
      assertTrue(
          files.setAside().stream().anyMatch(copy -> copy.getParent().equals(mount)), output);
      files.setAside().forEach(copy -> assertTrue(output.contains("to " + copy), output));

      run(
          mount,
          "dev.balsa.tools.balsautl.BalsaUtl",
          "snapshot",
          "restore",
          backup.toString(),
          "--data-dir=" + data);
      assertEquals(StartPolicy.Action.RESUME, action(files));
      run(mount, "dev.balsa.tools.balsautl.BalsaUtl", "check", data.toString());
    }
  }

  private static StartPolicy.Action action(MemberFiles files) throws IOException {
    return StartPolicy.decide(DataDirectories.read(files, Optional.empty()), StartPolicy.Flags.NONE)
        .action();
  }
}
