package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Eventually;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The values that a worker's claims read may be too large for one response. */
@Timeout(300)
class LargeTasksTest {

  private static final int TASKS = 64;

  @Test
  @Tag("extended")
  void aWorkerWithASmallHeapRunsThemAll(@TempDir Path directory) throws Exception {
    ChildJvm.Result application = ChildJvm.quick("-Xmx160m").run(Application.class, directory);
    assertEquals(0, application.exitCode(), application.output());
  }

  static final class Application {
    private Application() {}

    public static void main(String[] arguments) {
      try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(Path.of(arguments[0])).start()) {
        var queue = WorkQueue.of(balsa.client(), "q", ValueCodec.text());
        for (int i = 0; i < TASKS; i++) {
          queue.add("x".repeat(1_400_000)).await();
        }
        AtomicInteger ran = new AtomicInteger();
        try (Worker _ = queue.work(TASKS, _ -> ran.incrementAndGet())) {
          Eventually.equal(TASKS, ran::get);
        }
      }
    }
  }
}
