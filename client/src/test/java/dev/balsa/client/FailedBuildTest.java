package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.client.env.SystemEnvironment;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application may build its client again and again, until its certificates have arrived. */
class FailedBuildTest {

  @Test
  void aClientThatCannotBeBuiltLeavesNoThread(@TempDir Path empty) throws InterruptedException {
    List<Thread> threads = new CopyOnWriteArrayList<>();
    BalsaClient.Builder builder =
        BalsaClient.builder()
            .endpoints("https://127.0.0.1:1")
            .tls(Tls.trusting(empty.resolve("ca.pem")));
    new SystemEnvironment() {
      @Override
      public Thread newThread(String name, Runnable task) {
        Thread thread = super.newThread(name, task);
        threads.add(thread);
        return thread;
      }
    }.applyTo(builder);

    assertThrows(UncheckedIOException.class, builder::build);

    for (Thread each : threads) {
      each.join(20_000);
      assertFalse(each.isAlive(), each.getName());
    }
  }
}
