package dev.balsa.tools.balsactl;

import dev.balsa.programs.Etcdctl.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * A command line with its variables and input.
 *
 * @param command the full name of the command that is meant, such as {@code lease grant}
 */
record GeneratedLine(
    String command, List<String> words, Map<String, String> variables, String input) {

  /** The same line with its placeholders filled in. */
  GeneratedLine with(UnaryOperator<String> fill) {
    Map<String, String> filled = new TreeMap<>(variables);
    filled.replaceAll((name, value) -> fill.apply(value));
    return new GeneratedLine(command, words.stream().map(fill).toList(), filled, input);
  }

  /**
   * What a process has done.
   *
   * @param stopped whether it ran until it was sent SIGTERM
   */
  record Run(Output output, boolean stopped) {}

  /** Runs a program in a scratch directory, with no other variables of etcdctl than the line's. */
  Run run(Path program, Path directory, Duration limit) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of(program.toString()));
    all.addAll(words);
    Path out = directory.resolve("out");
    Path err = directory.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(all)
            .directory(directory.toFile())
            .redirectInput(Files.writeString(directory.resolve("in"), input).toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
    builder.environment().putAll(variables);
    Process process = builder.start();
    try {
      boolean stopped = !process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
      process.destroy();
      int exit = process.onExit().orTimeout(1, TimeUnit.MINUTES).join().exitValue();
      return new Run(new Output(exit, text(out), text(err)), stopped);
    } finally {
      process.destroyForcibly();
    }
  }

  private static String text(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    List<String> quoted = words.stream().map(word -> "'" + word + "'").toList();
    return variables + " " + String.join(" ", quoted) + " < " + input.replace("\n", "\\n");
  }
}
