package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.mvcc.View;
import dev.balsa.server.api.services.DirectReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A read that fails with an unexpected exception. */
class BrokenReadTest {

  private final DirectReplica replica =
      new DirectReplica() {
        @Override
        public View view() {
          throw new IllegalStateException("broken for this test");
        }

        @Override
        public boolean execute(Runnable task) {
          // the background thread sees the exception, too
          assertThrows(IllegalStateException.class, task::run);
          return true;
        }
      };
  private final ConsoleApi api =
      new ConsoleApi(replica.api(), ConsoleSettings.DEFAULT, null, null, ConsoleAudit.NONE);
  private final List<ConsoleResponse> answers = new ArrayList<>();

  @AfterEach
  void close() {
    replica.close();
  }

  @Test
  void isReportedToTheCaller() {
    api.serve("tree", request("POST", "/balsa/tree"), answers::add);

    assertEquals(List.of(500), answers.stream().map(ConsoleResponse::status).toList());
  }

  private static ConsoleRequest request(String method, String path) {
    return new ConsoleRequest(method, path, Map.of("host", "127.0.0.1:2379")::get, "{}");
  }
}
