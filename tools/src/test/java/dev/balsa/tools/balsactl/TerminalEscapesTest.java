package dev.balsa.tools.balsactl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.tools.output.FailureText;
import dev.balsa.tools.output.Table;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Names and values that clients chose cannot control the operator's terminal. */
class TerminalEscapesTest {

  /** Clears the screen in two ways, overwrites the line and reverses the text. */
  private static final String HOSTILE = "\u001b[2J\u009b2J\r\u202e";

  private static final String KEY = "k/é" + HOSTILE;
  private static final String USER = "u" + HOSTILE;

  private static EmbeddedBalsa server;

  @BeforeAll
  static void start() {
    server = EmbeddedBalsa.builder().listen().flag("bcrypt-cost", "4").start();
    for (String name : List.of("root", USER)) {
      run(false, "user", "add", name + ":secret");
      run(false, "user", "grant-role", name, "root");
    }
    run(false, "auth", "enable");
    asUser(false, "put", KEY, "v" + HOSTILE);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String asUser(boolean screen, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.add("--user=" + USER + ":secret");
    return run(screen, all.toArray(String[]::new));
  }

  private static String run(boolean screen, String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Map<String, String> environment =
        Map.of("ETCDCTL_ENDPOINTS", server.endpoints().get(0), "NO_COLOR", "1");
    Terminal terminal =
        new Terminal(InputStream.nullInputStream(), out, out, environment, screen, null);
    assertEquals(0, BalsaCtl.run(terminal, words), () -> out.toString(UTF_8));
    return out.toString(UTF_8);
  }

  private static void assertHarmless(String printed) {
    assertTrue(printed.contains("\\x1b[2J"), printed);
    for (String each : List.of("\u001b", "\u009b", "\r", "\u202e")) {
      assertFalse(printed.contains(each), printed);
    }
  }

  @Test
  void balsasOwnCommandsEscapeNamesEvenInPipes() {
    for (String line :
        List.of(
            "history --prefix k/",
            "diff --from 1",
            "undo --prefix k/ --to 1 --dry-run",
            "tree k/",
            "top --once")) {
      assertHarmless(asUser(false, line.split(" ", -1)));
    }
  }

  @Test
  void etcdctlsCommandsEscapeOnATerminalAndStayExactInPipes() {
    assertEquals(KEY + "\nv" + HOSTILE + "\n", asUser(false, "get", KEY));
    assertTrue(asUser(true, "get", KEY).startsWith("k/é\\x1b"));
    assertHarmless(asUser(true, "get", KEY));
    assertHarmless(asUser(true, "user", "list"));
  }

  @Test
  void ourOwnColoursRemainWhileTextIsEscaped() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Terminal terminal = new Terminal(InputStream.nullInputStream(), out, out, Map.of(), true, null);
    String line = terminal.coloured(Terminal.Colour.BAD, "a") + "\u001b[8m";
    terminal.println(line);
    terminal.printError(line);
    assertEquals("\u001b[31ma\u001b[0m\\x1b[8m\n".repeat(2), out.toString(UTF_8));
  }

  @Test
  void tablesAndErrorsOfAllToolsAreEscaped() {
    assertHarmless(String.join("\n", new Table(List.of("NAME"), List.of(List.of(USER))).lines()));
    assertHarmless(FailureText.of(new IOException(USER)));
  }
}
