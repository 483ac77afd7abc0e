package dev.balsa.tools.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.tools.balsautl.BalsaUtl;
import dev.balsa.tools.bench.Bench;
import dev.balsa.tools.output.Program;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class NonUtf8ArgumentsTest {

  /** Two directories with names in an older encoding would be decoded to the same one. */
  @Test
  void argumentsThatAreNotUtf8AreRefused() {
    for (CommandLine command : List.of(BalsaUtl.commandLine(), Bench.command())) {
      StringWriter err = new StringWriter();
      command.setErr(new PrintWriter(err));
      assertEquals(2, Program.execute(command, "check", "d\udce4t\udce4"));
      assertEquals("argument 2 is not UTF-8", err.toString().lines().findFirst().orElseThrow());
    }
  }
}
