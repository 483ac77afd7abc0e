package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.tools.output.Program;
import dev.balsa.tools.waldump.WalDump;
import dev.balsa.wal.disk.FileDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** An output on a full disk, and a terminal without a person. */
class ScriptedStreamsTest {

  private static final String LOST = "cannot write to the standard output: No space left on device";

  @AutoClose private static EmbeddedBalsa server;
  private static Map<String, String> variables;

  @BeforeAll
  static void start() {
    server = EmbeddedBalsa.builder().listen().flag("bcrypt-cost", "4").start();
    variables = Map.of("ETCDCTL_ENDPOINTS", server.endpoints().get(0));
  }

  private static final class FullDisk extends OutputStream {
    @Override
    public void write(int octet) throws IOException {
      throw new IOException("No space left on device");
    }
  }

  private static Output withFullOutput(String line) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(InputStream.nullInputStream(), new FullDisk(), err, variables, false, null);
    int exit = BalsaCtl.run(terminal, line.split(" ", -1));
    return new Output(exit, "", err.toString(StandardCharsets.UTF_8));
  }

  @Test
  void aLostOutputFailsAReadButNotAWrite() {
    assertEquals(new Output(0, "", "Warning: done, but " + LOST + "\n"), withFullOutput("put k v"));
    assertEquals(new Output(1, "", "Error: " + LOST + "\n"), withFullOutput("get k"));
    assertEquals(new Output(1, "", "Error: " + LOST + "\n"), withFullOutput("watch k --rev=1"));
  }

  @Test
  void theOfflineToolsFailIfTheirOutputIsLost() {
    StringWriter err = new StringWriter();
    var dump = WalDump.commandLine(new FileDisk()).setErr(new PrintWriter(err));
    assertEquals(2, Program.run(dump, new FullDisk(), 2, "--help"));
    assertTrue(err.toString().contains("wal-dump: " + LOST), err.toString());
  }

  @Test
  void coloursDoNotSplitThePhrasesThatScriptsLookFor() {
    Map.of(
            "endpoint health", " is healthy: successfully",
            "get k --rev=99", "Error: etcdserver: mvcc")
        .forEach(
            (line, phrase) -> {
              ByteArrayOutputStream screen = new ByteArrayOutputStream();
              BalsaCtl.run(
                  new Terminal(
                      InputStream.nullInputStream(), screen, screen, variables, true, null),
                  line.split(" ", -1));
              String shown = screen.toString(StandardCharsets.UTF_8);
              assertTrue(shown.contains("\u001b[") && shown.contains(phrase), shown);
            });
  }

  @Test
  void aScriptOnATerminalGivesThePasswordOnce() {
    for (String command : new String[] {"add", "passwd"}) {
      Terminal terminal =
          new Terminal(
              new ByteArrayInputStream("secret\n".getBytes(StandardCharsets.UTF_8)),
              OutputStream.nullOutputStream(),
              new FullDisk(),
              variables,
              true,
              prompt -> {
                throw new AssertionError("asked: " + prompt);
              });
      assertEquals(0, BalsaCtl.run(terminal, "user", command, "ann", "--interactive=false"));
    }
  }
}
