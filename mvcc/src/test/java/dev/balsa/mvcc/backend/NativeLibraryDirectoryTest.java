package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store opens wherever its process may execute a file at all, and leaves no file behind. */
@Needs({Program.MOUNT, Program.UNSHARE})
class NativeLibraryDirectoryTest {

  /** A directory that allows execution, which {@code /tmp} may not. */
  @TempDir(factory = BesideTheClasses.class)
  private static Path directory;

  /** Opens a store in a JVM that has not loaded the native library yet. */
  static final class Opener {
    private Opener() {}

    public static void main(String[] args) {
      RocksBackend.open(Path.of(args[0])).close();
      System.out.println("open");
    }
  }

  /** Creates directories in this module's build directory. */
  static final class BesideTheClasses implements org.junit.jupiter.api.io.TempDirFactory {
    @Override
    public Path createTempDirectory(
        org.junit.jupiter.api.extension.AnnotatedElementContext element,
        org.junit.jupiter.api.extension.ExtensionContext context)
        throws IOException {
      return Files.createTempDirectory(Path.of("target").toAbsolutePath(), "places");
    }
  }

  @BeforeAll
  static void needsMounts() throws Exception {
    assumeTrue(run(List.of("true")).startsWith("0"), "nobody may mount here");
  }

  /** Runs a command with its own mounts and returns its exit code and output. */
  private static String run(List<String> command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Stream.concat(Stream.of("unshare", "--map-root-user", "--mount"), command.stream())
                    .toList())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(1, TimeUnit.MINUTES));
    return process.exitValue() + " " + output.strip();
  }

  private static String openWith(String mounts, String home, Path store) throws Exception {
    // Without native access, the JVM adds a warning to the output.
    List<String> command =
        ChildJvm.quick("--enable-native-access=ALL-UNNAMED", "-Duser.home=" + home)
            .command(Opener.class, store);
    command.addAll(0, List.of("sh", "-c", mounts + " && exec \"$@\"", "sh"));
    return run(command);
  }

  /** Mounts another {@code /tmp}; a checkout inside {@code /tmp} stays accessible. */
  private static String tmp(String option) {
    Path checkout = Path.of("").toAbsolutePath().getParent();
    if (!checkout.startsWith("/tmp")) {
      return "mount -t tmpfs -o " + option + " t /tmp";
    }
    return "mount --bind '%1$s' /mnt && mount -t tmpfs t /tmp && mkdir -p '%1$s'"
            .formatted(checkout)
        + " && mount --bind /mnt '%s' && mount -o remount,%s /tmp".formatted(checkout, option);
  }

  private static void opens(String mounts, String home) throws Exception {
    Path store = Files.createTempDirectory(directory, "store");
    assertEquals("0 open", openWith(mounts, home, store));
    try (Stream<Path> files = Files.walk(directory)) {
      assertEquals(
          List.of(), files.filter(file -> file.toString().contains("balsa-native")).toList());
    }
  }

  @Test
  void aStoreOpensWhenTmpIsNoexec() throws Exception {
    opens(tmp("noexec"), directory.resolve("home").toString());
  }

  @Test
  void aStoreOpensWhenTmpIsReadOnlyAndTheUserHasNoHome() throws Exception {
    opens(tmp("ro") + " && mount -t tmpfs -o noexec t /dev/shm", "?");
  }

  @Test
  void aStoreOpensWhenTmpIsNearlyFull() throws Exception {
    opens(tmp("size=5m"), directory.resolve("home").toString());
  }

  @Test
  void theErrorSaysWhatToDoWhenNoDirectoryIsUsable() throws Exception {
    Path store = Files.createDirectory(directory.resolve("nowhere"));
    String output =
        openWith(
            tmp("noexec")
                + " && mount -t tmpfs -o size=1m t /dev/shm"
                + " && mount -t tmpfs -o noexec t "
                + store,
            "?",
            store);
    assertTrue(output.startsWith("1 "), output);
    assertTrue(output.contains("/tmp: execution is not allowed"), output);
    assertTrue(output.contains("/dev/shm: No space left on device"), output);
    assertTrue(output.contains("set such a directory in ROCKSDB_SHAREDLIB_DIR"), output);
  }

  @Test
  void candidateDirectoriesAreTriedInOrder() {
    Path own = Path.of("/data");
    List<Path> places = ExecutableDirectory.candidates(Map.of("XDG_CACHE_HOME", "/cache"), own);
    assertEquals(List.of(Path.of("/cache"), own, Path.of("/dev/shm")), places.subList(1, 4));
  }
}
