package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.server.api.transport.HttpCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the console reads for its user is in the audit log, like the same requests over gRPC. */
class ConsoleAuditTest {

  @TempDir private Path directory;

  /** Makes calls to the console, and returns the method, keys and result of each line. */
  private List<String> linesOf(String methods, String... calls) throws Exception {
    Path log = directory.resolve("audit.log");
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .listen()
            .flag("balsa-audit-log", log.toString())
            .flag("balsa-audit-methods", methods)
            .start()) {
      for (String call : calls) {
        int space = call.indexOf(' ');
        String url = balsa.endpoints().get(0) + "/balsa/" + call.substring(0, space);
        HttpCalls.post(url, call.substring(space + 1), "");
      }
    }
    return summaries(log);
  }

  private static List<String> summaries(Path log) throws IOException {
    try (Stream<String> lines = Files.lines(log)) {
      return lines
          .map(line -> JsonParser.parseString(line).getAsJsonObject())
          .map(ConsoleAuditTest::summary)
          .toList();
    }
  }

  private static String summary(JsonObject line) {
    String keys = line.has("key") ? line.get("key") + " to " + line.get("range_end") + " " : "";
    return line.get("method").getAsString() + " " + keys + line.get("result").getAsString();
  }

  @Test
  void everyCallThatReadsForItsUserIsLogged() throws Exception {
    assertEquals(
        List.of(
            "ConsoleTree \"a/\" to \"a0\" OK",
            "ConsoleTop \"\\u0000\" to \"\\u0000\" OK",
            "RevisionAt OK",
            "TimeOf OK",
            "Status OK"),
        linesOf(
            "all",
            "tree {\"prefix\":\"YS8=\"}",
            "top {}",
            "moment {\"at\":\"1m\"}",
            "moment {\"revision\":\"1\"}",
            "member {}"));
  }

  @Test
  void aRefusedCallIsLoggedWithTheReason() throws Exception {
    assertEquals(
        List.of("ConsoleTree InvalidArgument", "ConsoleTree \"\\u0000\" to \"\\u0000\" OutOfRange"),
        linesOf("all", "tree {\"limit\":\"x\"}", "tree {\"revision\":\"99\"}"));
  }

  @Test
  void consoleCallsCountAsReads() throws Exception {
    assertEquals(List.of(), linesOf("writes", "top {}", "tree {}", "member {}"));
  }
}
