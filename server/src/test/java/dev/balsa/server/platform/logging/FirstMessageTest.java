package dev.balsa.server.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A class that runs out of memory while it is initialized stays unusable for the JVM's life. */
@Tag("extended")
class FirstMessageTest {

  @Test
  void aFirstMessageOnAFullHeapDoesNotMakeLaterOnesThrow(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process host =
        ChildJvm.with("-Xmx16m", "-XX:+UseSerialGC", "-XX:-UseTLAB")
            .classPath(
                String.join(File.pathSeparator, locationOf(Log.class), locationOf(Host.class)))
            .process(Host.class)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertEquals(0, host.waitFor(), Files.readString(output));
      assertTrue(Files.readString(output).contains("there is room again"));
    } finally {
      host.destroyForcibly();
    }
  }

  private static String locationOf(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }

  /** Frees its heap in small steps, so that each attempt to log gets a little further. */
  static final class Host {
    private Object[] ballast;

    public static void main(String[] args) {
      Log log = Log.of(Host.class);
      log.debug("sets the logger up, as a quiet member does");
      Logger.getLogger("").getHandlers(); // the JDK tries only once to create them
      Host host = new Host();
      host.fillHeap();
      while (!logs(log)) {
        host.ballast = (Object[]) host.ballast[0];
      }
      host.ballast = null;
      log.error("there is room again");
    }

    private void fillHeap() {
      try {
        while (true) {
          Object[] link = new Object[64];
          link[0] = ballast;
          ballast = link;
        }
      } catch (OutOfMemoryError expected) {
        // The heap is full now.
      }
    }

    private static boolean logs(Log log) {
      try {
        log.error("the heap is full");
        return true;
      } catch (OutOfMemoryError full) {
        return false;
      }
    }
  }
}
