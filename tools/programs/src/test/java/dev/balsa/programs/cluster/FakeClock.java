package dev.balsa.programs.cluster;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;

/**
 * The wall clock of a process, which can be changed while it runs. It uses Debian's {@code
 * faketime}, which intercepts calls to the C library. The speed of time does not change, just as
 * when an operator or NTP sets the date. Only one thread at a time may change the clock.
 */
public final class FakeClock {
  private static final Path LIBRARIES = Path.of("/usr/lib");
  private static final String LIBRARY = "faketime/libfaketimeMT.so.1";

  private final Path library;
  private final Path file;

  /** Creates a correct clock; its file tells the process the offset. */
  FakeClock(Path library, Path file) throws IOException {
    this.library = library;
    this.file = file;
    moveTo(0);
  }

  /** The library's path: Debian's installation path, or the value of {@code BALSA_FAKETIME}. */
  public static Optional<Path> library() throws IOException {
    String named = System.getenv("BALSA_FAKETIME");
    if (named != null) {
      return Optional.of(Path.of(named)).filter(Files::isReadable);
    }
    try (DirectoryStream<Path> machines = Files.newDirectoryStream(LIBRARIES, "*-linux-*")) {
      for (Path machine : machines) {
        Path found = machine.resolve(LIBRARY);
        if (Files.isReadable(found)) {
          return Optional.of(found);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Environment variables for the process. Without the last one the library misinterprets a JVM's
   * relative timeouts as absolute; they expire immediately, and the process does nothing but wake
   * up.
   */
  Map<String, String> environment() {
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FAKETIME_TIMESTAMP_FILE", file.toString(),
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        "DONT_FAKE_MONOTONIC", "1",
        "FAKETIME_FORCE_MONOTONIC_FIX", "0");
  }

  /** Sets the offset, which takes effect within a second. */
  public void moveTo(long secondsOff) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(next, (secondsOff < 0 ? "" : "+") + secondsOff + "\n");
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
