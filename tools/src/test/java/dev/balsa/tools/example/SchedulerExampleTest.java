package dev.balsa.tools.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds the example scheduler with Maven outside the checkout, and takes its instances through a
 * rolling restart, a crash, a pause, a lost disk, scaling and a deployment. Needs a Maven
 * repository to download from.
 */
@Tag("extended")
@Timeout(900)
@Needs(Program.MVN)
class SchedulerExampleTest {

  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final String MAIN = "example.scheduler.Main";

  @TempDir Path outside;

  @Test
  void onTheClassPathWithRocksDbForOnePlatform() throws Exception {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "the classifier is that of Linux on x86-64");
    build("-Dplatform=linux64");
    Path libraries = outside.resolve("target/dependency");
    List<Path> engines = filesIn(libraries, "rocksdbjni-");
    assertEquals(1, engines.size(), engines.toString());
    assertTrue(engines.get(0).toString().endsWith("-linux64.jar"), engines.toString());
    assertSmallerThan(70, libraries);
    // As a filter for a fat jar does: the classifier still has several processors.
    try (FileSystem jar = FileSystems.newFileSystem(engines.get(0))) {
      for (Path each : filesIn(jar.getPath("/"), "librocksdbjni-linux-")) {
        Files.delete(each);
      }
    }
    assertSmallerThan(45, libraries);
    fleet("-cp", outside.resolve("target/scheduler-1.jar") + ":" + libraries + "/*", MAIN)
        .runAndCheck();
  }

  private static List<Path> filesIn(Path directory, String prefix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
    }
  }

  private static void assertSmallerThan(int megabytes, Path libraries) throws IOException {
    long bytes = filesIn(libraries, "").stream().mapToLong(jar -> jar.toFile().length()).sum();
    System.out.println("=== the dependencies have " + bytes + " bytes");
    assertTrue(bytes < megabytes * 1_000_000L, bytes + " bytes");
  }

  @Test
  void asANamedModule() throws Exception {
    build();
    String modules = outside + "/target/scheduler-1.jar:" + outside + "/target/dependency";
    fleet("-p", modules, "-m", "example.scheduler/" + MAIN).startAndCheck();
  }

  @Test
  void withSpringBoot3() throws Exception {
    runWithSpringBoot("spring-boot.version");
  }

  @Test
  void withSpringBoot4() throws Exception {
    runWithSpringBoot("spring-boot-4.version");
  }

  private SchedulerFleet fleet(String... start) {
    return new SchedulerFleet(
        (join, port, directory) ->
            java(List.of(start), join, String.valueOf(port), directory.toString()),
        outside);
  }

  private void runWithSpringBoot(String property) throws Exception {
    Matcher version =
        Pattern.compile("<" + property + ">(.*)<")
            .matcher(Files.readString(ROOT.resolve("pom.xml")));
    assertTrue(version.find(), property);
    build("--spring", version.group(1));
    new SchedulerFleet(
            (join, port, directory) ->
                java(
                    List.of("-jar", outside + "/spring/target/scheduler-spring-1.jar"),
                    "--balsa.embedded.join=" + join,
                    "--balsa.embedded.port=" + port,
                    "--balsa.embedded.directory=" + directory),
            outside)
        .runAndCheck();
  }

  private static List<String> java(List<String> start, String... arguments) {
    return ChildJvm.quick("-Xmx256m", "-XX:+UseSerialGC")
        .options(start)
        .commandWithoutClass((Object[]) arguments);
  }

  private void build(String... options) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(ROOT.resolve("client/examples/scheduler/bin/build").toString());
    command.add(outside.toString());
    command.addAll(List.of(options));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putIfAbsent("MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
    Process maven = builder.start();
    String output = new String(maven.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, maven.waitFor(), output);
  }
}
