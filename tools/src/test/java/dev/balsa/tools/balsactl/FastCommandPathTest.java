package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Frequent commands are parsed without picocli, with the same result. */
class FastCommandPathTest {

  private static boolean isShort(Map<String, String> environment, String line) {
    return FastCommandPath.of(environment, line.split(" ", -1))
        .flatMap(FastCommandPath::command)
        .isPresent();
  }

  @Test
  void onlySimpleCommandLinesTakeTheFastPath() {
    Map<String, String> usual = Map.of("ETCDCTL_API", "3", "ETCDCTL_ENDPOINTS", "a:1,b:2");
    for (String each :
        List.of(
            "get k",
            "--endpoints a:1 get k",
            "get --prefix k -w json",
            "get k --keys-only",
            "get k --command-timeout=3s --dial-timeout 1s",
            "--command-timeout 3s endpoint health",
            "put k v",
            "put k @file",
            "del k --prefix")) {
      assertTrue(isShort(usual, each), each);
    }
    for (String each :
        List.of(
            "",
            "get",
            "get --help k",
            "get k --rev 3",
            "get -- k",
            "get k -w",
            "get k -w --prefix",
            "get k --prefix --prefix",
            "get k --endpoints a:1 --endpoints b:2",
            "get k --command-timeout=3",
            "endpoint health --cluster",
            "put k",
            "put k v --prefix",
            "put k v --lease=1",
            "del k --keys-only",
            "member list",
            "gte k")) {
      assertFalse(isShort(usual, each), each);
    }
    assertFalse(isShort(Map.of("ETCDCTL_USER", "root:secret"), "get k"));
  }

  @Test
  void theFastPathPrintsTheSameAsPicocli(@TempDir Path directory) throws IOException {
    try (EmbeddedBalsa server = EmbeddedBalsa.builder().listen().start()) {
      Ctl ctl = new Ctl(server.endpoints().get(0).replace("http://", ""));
      for (int i = 0; i < 3; i++) {
        assertEquals(0, ctl.balsactl("", "put", "k" + i, "v".repeat(50_000 * i)).exit());
      }
      assertTrue(ctl.balsactl("", "endpoint", "health").out().contains(" is healthy: "));
      // etcdctl stores the name itself, not the file's content.
      String file = "@" + Files.writeString(directory.resolve("secret"), "content");
      assertEquals(0, ctl.balsactl("", "put", "named", file).exit());
      assertEquals("named\n" + file + "\n", ctl.balsactl("", "get", "named").out());
      for (String each :
          List.of(
              "get k1",
              "get k1 k3",
              "get k1 k2 k3",
              "get k --prefix",
              "get k --prefix --keys-only",
              "get k --prefix --print-value-only",
              "get k1 -w json",
              "get k1 -w fields",
              "get k1 -w table",
              "get k1 -w nonsense",
              "get k1 --command-timeout=1m",
              "get none")) {
        assertTrue(isShort(Map.of(), each), each);
        assertEquals(
            ctl.balsactl("", (each + " --limit=0").split(" ")),
            ctl.balsactl("", each.split(" ")),
            each);
      }
    }
  }

  @Test
  void timeoutsComeFromFlagsBeforeVariables() {
    Map<String, String> variables =
        Map.of("ETCDCTL_COMMAND_TIMEOUT", "7s", "ETCDCTL_DIAL_TIMEOUT", "8s");
    GlobalFlags flags =
        FastCommandPath.of(variables, "get", "k", "--dial-timeout=250ms").orElseThrow().flags();
    assertEquals(Duration.ofSeconds(7), flags.commandTimeout());
    assertEquals(Duration.ofMillis(250), flags.dialTimeout());
  }
}
