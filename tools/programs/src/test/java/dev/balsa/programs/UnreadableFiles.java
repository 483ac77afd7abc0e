package dev.balsa.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes every read of some files fail with EIO in this JVM until it is closed, as bad sectors do,
 * also in native code. It uses the fault injection of Debian's {@code strace}.
 */
public final class UnreadableFiles implements AutoCloseable {
  private static final String READS = "read,pread64";

  private final Process tracer;

  /** Returns when the reads fail; skips the test if strace may not attach. */
  public UnreadableFiles(List<Path> files) throws IOException {
    List<String> command =
        new ArrayList<>(List.of(Program.STRACE.path().toString(), "-f", "--output=/dev/null"));
    command.addAll(List.of("--trace=" + READS, "--inject=" + READS + ":error=EIO"));
    command.add("--attach=" + ProcessHandle.current().pid());
    for (Path file : files) {
      command.add("--trace-path=" + file.toRealPath());
    }
    tracer = new ProcessBuilder(command).redirectErrorStream(true).start();
    String line = tracer.inputReader(StandardCharsets.UTF_8).readLine();
    if (line == null || !line.contains(" attached")) {
      close();
      assumeTrue(false, "strace cannot attach: " + line);
    }
  }

  @Override
  public void close() {
    tracer.toHandle().destroy();
    tracer.onExit().join();
  }
}
