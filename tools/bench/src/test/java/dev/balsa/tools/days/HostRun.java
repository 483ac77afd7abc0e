package dev.balsa.tools.days;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Scratch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs each workload in a new {@link EmbeddedHost} with 256 MiB of heap: with one member, and then
 * with several, which divide that heap.
 *
 * @param home the checkout with the host's classes
 * @param checkout the built checkout whose libraries the host has
 * @param directory for the logs, and with {@code data} for the members
 */
record HostRun(Path home, Path checkout, Path directory, List<String> flags) {
  private static final int MAX_MINUTES = 10;

  Map<Workload, Outcome> run(List<Workload> workloads, int members)
      throws IOException, InterruptedException {
    Map<Workload, Outcome> outcomes = new EnumMap<>(Workload.class);
    for (Workload workload : workloads) {
      Outcome alone = run(workload, 1);
      outcomes.put(workload, alone.isServed() && members > 1 ? run(workload, members) : alone);
    }
    return outcomes;
  }

  private Outcome run(Workload workload, int members) throws IOException, InterruptedException {
    Path launch = checkout.resolve("server/target/launch");
    Path data = directory.resolve("data");
    Path output = directory.resolve(workload + "-" + members + ".out");
    String options = System.getenv().getOrDefault("BALSA_JAVA_OPTS", "");
    Path classes = home.resolve("tools/bench/target/test-classes");
    List<String> command =
        ChildJvm.with("-Xmx256m", "-Djava.library.path=" + launch.resolve("native"))
            .options(
                Pattern.compile("\\s+").splitAsStream(options).filter(o -> !o.isEmpty()).toList())
            .classPath(launch.resolve("lib/*") + File.pathSeparator + classes)
            .command(EmbeddedHost.class, workload.name(), members, data);
    command.addAll(flags);
    Process host =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(directory.resolve(workload + "-" + members + ".log").toFile())
            .start();
    try {
      boolean ended = host.waitFor(MAX_MINUTES, TimeUnit.MINUTES);
      List<String> lines = Files.readAllLines(output);
      String last = lines.isEmpty() ? "" : lines.get(lines.size() - 1);
      if (!ended || host.exitValue() != 0 || last.isEmpty()) {
        last = ended ? "the application has exited with " + host.exitValue() : "it does not end";
      }
      return last.matches("\\d+")
          ? new Outcome("", Duration.ofMillis(Long.parseLong(last)))
          : new Outcome("with " + members + " embedded, " + last, Duration.ZERO);
    } finally {
      host.destroyForcibly().waitFor();
      Scratch.delete(data);
    }
  }
}
