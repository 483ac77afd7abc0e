package dev.balsa.programs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts another JVM, by default with the JDK and the class path of this one. Immutable. It needs
 * only the JDK, because {@code client/bin/older-programs} compiles it outside the checkout.
 *
 * <pre>{@code
 * ChildJvm.Result host = ChildJvm.quick("-Xmx96m").run(Host.class, directory);
 * assertEquals(0, host.exitCode(), host.output());
 * }</pre>
 */
public final class ChildJvm {

  /** The executable, for scripts. */
  public static final String JAVA = tool("java");

  /** The class path of this JVM. */
  public static final String CLASS_PATH = System.getProperty("java.class.path");

  private final List<String> options;
  private final String classPath;

  /**
   * How a JVM has ended.
   *
   * @param output its standard output and standard error
   */
  public record Result(int exitCode, String output) {}

  private ChildJvm(List<String> options, String classPath) {
    this.options = options;
    this.classPath = classPath;
  }

  /** A JVM with exactly these options. */
  public static ChildJvm with(String... options) {
    return new ChildJvm(List.of(options), CLASS_PATH);
  }

  /** A JVM with these options and no optimizing compiler, which only slows a short run down. */
  public static ChildJvm quick(String... options) {
    return with(options).options(List.of("-XX:TieredStopAtLevel=1"));
  }

  /** The file of one of the JDK's programs, such as {@code keytool}. */
  public static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /** Appends options. */
  public ChildJvm options(List<String> more) {
    return new ChildJvm(Stream.concat(options.stream(), more.stream()).toList(), classPath);
  }

  /** Replaces the class path. */
  public ChildJvm classPath(String replacement) {
    return new ChildJvm(options, replacement);
  }

  /** The command that runs a class. The caller may add to the list. */
  public List<String> command(Class<?> main, Object... arguments) {
    return command(main.getName(), arguments);
  }

  /** The same for a class that the caller cannot refer to. */
  public List<String> command(String mainClass, Object... arguments) {
    return options(List.of("-cp", classPath, mainClass)).commandWithoutClass(arguments);
  }

  /** A command whose arguments say what to run, as {@code -jar} does. It has no class path. */
  public List<String> commandWithoutClass(Object... arguments) {
    List<String> command = new ArrayList<>(List.of(JAVA));
    command.addAll(options);
    Arrays.stream(arguments).map(Object::toString).forEach(command::add);
    return command;
  }

  /** Prepares a process, for a caller that redirects its output, talks to it or kills it. */
  public ProcessBuilder process(Class<?> main, Object... arguments) {
    return new ProcessBuilder(command(main, arguments));
  }

  /** Runs a class until the JVM ends. */
  public Result run(Class<?> main, Object... arguments) throws IOException, InterruptedException {
    Process process = process(main, arguments).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Result(process.waitFor(), output);
    } finally {
      process.destroyForcibly();
    }
  }
}
