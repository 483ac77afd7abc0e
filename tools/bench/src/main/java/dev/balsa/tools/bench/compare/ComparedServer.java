package dev.balsa.tools.bench.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A server under comparison.
 *
 * @param version as reported by the program
 */
public record ComparedServer(String version) {
  private static final double GIBIBYTE_IN_KIB = 1 << 20;

  public static ComparedServer of(String command) throws IOException, InterruptedException {
    String program = program(command);
    Process process = new ProcessBuilder(program, "--version").redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    String first = output.strip().lines().findFirst().orElse("");
    String number = first.substring(first.lastIndexOf(' ') + 1);
    return new ComparedServer(Path.of(program).getFileName() + " " + number);
  }

  /** The program in a command, which may begin with {@code env} and variables. */
  private static String program(String command) {
    return Arrays.stream(command.strip().split("\\s+", -1))
        .filter(word -> !word.equals("env") && !word.contains("="))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no program in: " + command));
  }

  public static String machine() throws IOException {
    return String.format(
        Locale.ROOT,
        "%d cores%s, %.0f GiB memory, %s %s; the generator shares the cores, on Java %s",
        Runtime.getRuntime().availableProcessors(),
        after("/proc/cpuinfo", "model name", " (%s)"),
        Double.parseDouble(after("/proc/meminfo", "MemTotal", "%s").replaceAll("\\D", ""))
            / GIBIBYTE_IN_KIB,
        System.getProperty("os.name"),
        System.getProperty("os.arch"),
        System.getProperty("java.version"));
  }

  private static String after(String file, String key, String format) throws IOException {
    List<String> lines = Files.readAllLines(Path.of(file));
    return lines.stream()
        .filter(line -> line.startsWith(key))
        .findFirst()
        .map(line -> format.formatted(line.substring(line.indexOf(':') + 1).strip()))
        .orElse("");
  }
}
