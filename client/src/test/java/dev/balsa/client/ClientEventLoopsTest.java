package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application server may close the class loader as soon as the client is closed. */
@Timeout(60)
class ClientEventLoopsTest {

  @Test
  void anEventLoopThatIsSlowToExitHasEndedWhenCloseReturns()
      throws IOException, InterruptedException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    ScriptedServer server = new ScriptedServer(3_600);
    try {
      BalsaClient client = BalsaClient.connect(server.endpoint());
      client.kv().get("connected").await();
      Thread loop =
          Thread.getAllStackTraces().keySet().stream()
              .filter(each -> !before.contains(each))
              .filter(each -> each.getName().startsWith("balsa-client-io"))
              .findFirst()
              .orElseThrow();
      // A thread needs its own monitor to exit, and only Thread.join releases it here.
      synchronized (loop) {
        client.close();
        assertFalse(loop.isAlive());
      }
    } finally {
      server.close();
    }
  }
}
