package dev.balsa.tools.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.OutputLines;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The example's script follows embedding.md: its options and its AOT cache. */
@Tag("extended")
@Timeout(900)
@Needs(Program.MVN)
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class QuickStartRecipeTest {

  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final Pattern OPTIONS = Pattern.compile("(?m)^java (-XX:Freq.*) -jar ");
  private static final Pattern PROCESS = Pattern.compile(": process (\\d+),");

  @Test
  void plainInstancesWorkWithTheRecipe() throws Exception {
    runAndCheck();
  }

  @Test
  void springInstancesWorkWithTheRecipe() throws Exception {
    runAndCheck("--spring");
  }

  private static void runAndCheck(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(ROOT + "/client/examples/scheduler/bin/run"));
    command.addAll(List.of(arguments));
    command.add(String.valueOf(Ports.free(3)[0]));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process script = builder.start();
    try {
      OutputLines output = new OutputLines(Integer.MAX_VALUE);
      output.follow(script, System.out::println, () -> {});
      assertTrue(output.await("ready; clients connect", 3, 480), () -> output.all().toString());
      assertTrue(output.await("took queue", 12, 120), () -> output.all().toString());
      List<String> pids =
          PROCESS.matcher(output.all().toString()).results().map(each -> each.group(1)).toList();
      assertEquals(3, pids.size());
      for (String pid : pids) {
        assertFollowsThePage(Path.of("/proc", pid));
      }
    } finally {
      script.descendants().forEach(ProcessHandle::destroyForcibly);
      script.waitFor();
    }
  }

  private static void assertFollowsThePage(Path process) throws IOException {
    Matcher options = OPTIONS.matcher(Files.readString(ROOT.resolve("server/docs/embedding.md")));
    assertTrue(options.find(), "the page has no command with the options");
    String command = Files.readString(process.resolve("cmdline")).replace('\0', ' ');
    assertTrue(command.contains(" " + options.group(1) + " "), command);
    // A JVM that rejects its cache starts all the same.
    boolean mapped = Files.readString(process.resolve("maps")).contains("app.aot");
    assertTrue(mapped, "the JVM uses no AOT cache");
  }
}
