package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The launcher's JVM options, verified with a fake Java that prints its arguments. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "expects the JVM options for Linux")
class LauncherTest {

  private static final Path PROGRAM =
      Path.of(System.getProperty("live.server", "../server/bin/balsa"))
          .toAbsolutePath()
          .normalize();

  private static final String YOUNG_SPACE = "-XX:MaxNewSize=64m";

  private static final String LARGE_PAGES = "-XX:+UseTransparentHugePages";

  @TempDir Path javaHome;

  @BeforeEach
  void makeJava() throws IOException {
    Files.copy(Path.of(System.getProperty("java.home"), "release"), javaHome.resolve("release"));
    Path java = Files.createDirectory(javaHome.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\" \"preloaded $LD_PRELOAD\"\n");
    assertTrue(java.toFile().setExecutable(true));
  }

  private List<String> optionsWith(String ofUser) throws IOException, InterruptedException {
    return optionsWith("BALSA_JAVA_OPTS", ofUser);
  }

  private List<String> optionsWith(String variable, String ofUser)
      throws IOException, InterruptedException {
    ProcessBuilder launcher = new ProcessBuilder(PROGRAM.toString()).redirectErrorStream(true);
    launcher.environment().put("JAVA_HOME", javaHome.toString());
    launcher.environment().put(variable, ofUser);
    Process process = launcher.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.lines().toList();
  }

  /**
   * Writes a {@code java} without a release file, which reports a version when asked. Otherwise it
   * prints its name and arguments.
   */
  private static Path shim(Path directory, String version) throws IOException {
    Path java = Files.createDirectories(directory).resolve("java");
    Files.writeString(
        java,
        """
        #!/bin/sh
        case $* in
          *-version) printf '    java.version = VERSION\\n    java.version.date = 2020-01-01\\n' >&2 ;;
          *) printf '%s\\n' 'shim VERSION' "$@" ;;
        esac
        """
            .replace("VERSION", version));
    assertTrue(java.toFile().setExecutable(true));
    return java;
  }

  private static List<String> launch(Path home, Path onPath) throws Exception {
    ProcessBuilder launcher =
        new ProcessBuilder(PROGRAM.toString(), "--help").redirectErrorStream(true);
    launcher.environment().put("JAVA_HOME", home.toString());
    launcher.environment().put("PATH", onPath.getParent().toString());
    Process process = launcher.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.lines().toList();
  }

  @Test
  void asksAShimOnThePathForItsVersion(@TempDir Path directory) throws Exception {
    List<String> options = launch(directory, shim(directory.resolve("shims"), "25.0.1"));
    assertEquals("shim 25.0.1", options.get(0));
    assertTrue(options.contains("--enable-native-access=ALL-UNNAMED"), options::toString);
  }

  @Test
  void asksAJavaWithoutAReleaseFileAndSkipsItIfItIsTooOld(@TempDir Path directory)
      throws Exception {
    shim(directory.resolve("old/bin"), "21.0.5");
    List<String> options = launch(directory.resolve("old"), shim(directory.resolve("bin"), "25"));
    assertEquals("shim 25", options.get(0));
  }

  private static long collectors(List<String> options) {
    return collectorsOf(options).size();
  }

  private static List<String> collectorsOf(List<String> options) {
    return options.stream().filter(option -> option.matches("-XX:\\+Use\\w*GC")).toList();
  }

  @Test
  void aLargeHeapGetsShortPausesHoweverItsSizeIsWritten() throws Exception {
    for (String own :
        List.of(
            "-Xmx384m",
            "-Xmx8G",
            "-Xmx1t",
            "-XX:MaxHeapSize=500000000",
            "-XX:MaxRAM=1048576k",
            "-XX:MaxRAM=700m -XX:MaxRAMPercentage=75.0")) {
      List<String> options = optionsWith(own);
      assertEquals(List.of("-XX:+UseG1GC"), collectorsOf(options), own);
      assertTrue(options.contains(YOUNG_SPACE), options::toString);
    }
  }

  @Test
  void periodicCollectionsAreOnlyRequestedWhereTheyAreConcurrent() throws Exception {
    String periodic = "-Dbalsa.gc.interval.seconds=120";
    assertTrue(
        optionsWith("-Xmx1g").containsAll(List.of(periodic, "-XX:+ExplicitGCInvokesConcurrent")));
    assertTrue(optionsWith("-Xmx1g -XX:+ExplicitGCInvokesConcurrent").contains(periodic));
    for (String own :
        List.of("-Xmx128m", "-XX:+UseParallelGC", "-Xmx1g -XX:-ExplicitGCInvokesConcurrent")) {
      assertFalse(optionsWith(own).contains(periodic), own);
    }
  }

  /** G1 silently replaces some values with its defaults, and then never stops growing the heap. */
  @Test
  @Tag("extended")
  void theJvmAcceptsTheSettingThatKeepsTheHeapSmall() throws Exception {
    assumeTrue(Runtime.version().feature() <= 25, "later releases do not need it");
    String flags = flagsWith("-Xmx1g");
    assertTrue(flags.contains(" GCTimeRatio=1 "), flags);
  }

  @Test
  void jemallocIsUsedIfItIsInstalledAndTheUserPreloadsNothing() throws Exception {
    List<String> options = optionsWith("");
    String preloaded = options.get(options.size() - 1).replace("preloaded ", "");
    try (Stream<Path> libraries = Files.find(Path.of("/usr/lib"), 2, LauncherTest::isJemalloc)) {
      assertEquals(libraries.findAny().isPresent(), !preloaded.isEmpty());
    }
    assertTrue(optionsWith("LD_PRELOAD", "libc.so.6").contains("preloaded libc.so.6"));
  }

  private static boolean isJemalloc(Path file, BasicFileAttributes unused) {
    return file.endsWith("libjemalloc.so.2");
  }

  /** Without system support, the JVM would start with a warning. */
  @Test
  void requestsLargePagesOnlyIfTheSystemSupportsThem() throws Exception {
    Path modes = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
    boolean given = Files.isReadable(modes) && !Files.readString(modes).contains("[never]");
    assertEquals(given, optionsWith("-Xmx1g").contains(LARGE_PAGES));
    assertFalse(
        optionsWith("JAVA_TOOL_OPTIONS", "-Xmx1g -XX:-UseTransparentHugePages")
            .contains(LARGE_PAGES));
    assertFalse(optionsWith("-Xmx128m").contains(LARGE_PAGES));
  }

  @Test
  void optionsThatOnlyResembleAHeapSizeOrACollectorChangeNothing() throws Exception {
    List<String> usual = collectorsOf(optionsWith(""));
    for (String own :
        List.of(
            "-XX:+HeapDumpOnOutOfMemoryError -XX:HeapDumpPath=/PROGRAMS/x-Xmx",
            "-XX:+UseContainerSupport -XX:+DisableExplicitGC",
            "-XX:+UseGCOverheadLimit",
            "-Xmixed -XX:CompileThreshold=9 -Dname=NewSize")) {
      assertEquals(usual, collectorsOf(optionsWith(own)), own);
    }
  }

  /** A fixed young generation would leave no space for anything else in a small heap. */
  @Test
  void aSmallHeapOrAnotherCollectorDisablesTheYoungGenerationSize() throws Exception {
    for (String own :
        List.of("-Xmx128M", "-Xmx90000000", "-XX:MaxRAM=512m", "-XX:MaxHeapSize=128m")) {
      List<String> options = optionsWith(own);
      assertTrue(options.contains("-XX:+UseSerialGC"), options::toString);
      assertFalse(options.contains(YOUNG_SPACE), options::toString);
      assertTrue(options.contains(own), options::toString);
    }
    List<String> options = optionsWith("-XX:+UseParallelGC");
    assertEquals(1, collectors(options), options::toString);
    assertFalse(options.contains(YOUNG_SPACE), options::toString);
  }

  /**
   * The JVM reads these variables itself, before the launcher's options, which would take
   * precedence.
   */
  @Test
  void doesNotOverrideOptionsFromJvmEnvironmentVariables() throws Exception {
    for (String variable : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
      List<String> options = optionsWith(variable, "-XX:+UseParallelGC -XX:MaxRAMPercentage=70");
      assertEquals(0, collectors(options), options::toString);
      assertFalse(options.contains(YOUNG_SPACE), options::toString);
      options = optionsWith(variable, "-Xmx300m");
      assertEquals(List.of("-XX:+UseSerialGC"), collectorsOf(options), options::toString);
    }
  }

  @Test
  void seesTheOptionsInFiles(@TempDir Path directory) throws Exception {
    Path parallel =
        Files.writeString(directory.resolve("parallel"), "-Xss1m\r\n\"-XX:+UseParallelGC\"\r\n");
    Path nested = Files.writeString(directory.resolve("nested"), "-XX:VMOptionsFile=" + parallel);
    Path flags = Files.writeString(directory.resolve("flags"), "+UseParallelGC");
    for (String own :
        List.of(
            "@" + parallel, "-XX:VMOptionsFile=" + parallel, "@" + nested, "-XX:Flags=" + flags)) {
      assertEquals(List.of(), collectorsOf(optionsWith(own)), own);
      assertEquals(List.of(), collectorsOf(optionsWith("JDK_JAVA_OPTIONS", own)), own);
    }
    Path small = Files.writeString(directory.resolve("small"), "-Xmx128m # -XX:+UseZGC");
    assertEquals(List.of("-XX:+UseSerialGC"), collectorsOf(optionsWith("@" + small)));
    assertEquals(
        collectorsOf(optionsWith("")),
        collectorsOf(optionsWith("@" + directory.resolve("missing"))));
  }

  @Test
  @Tag("extended")
  void aUserWhoChoosesG1GetsShortPausesButKeepsOwnSizes() throws Exception {
    assertTrue(optionsWith("-XX:+UseG1GC").contains(YOUNG_SPACE));
    List<String> options =
        optionsWith("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -Xms1g -Xmn200m -XX:MaxGCPauseMillis=5");
    for (String own : List.of("-Xms", "-XX:MaxNewSize", "-XX:MaxGCPauseMillis")) {
      assertFalse(options.stream().anyMatch(option -> option.startsWith(own)), options::toString);
    }
    String flags = flagsWith("-XX:+UseG1GC");
    assertTrue(flags.contains("MaxGCPauseMillis=40"), flags);
  }

  /** Flags in a file have the lowest priority; the JVM itself applies it. */
  @Test
  void defaultJvmFlagsApplyUnlessAnEnvironmentVariableSetsThem() throws Exception {
    assertTrue(flagsWith("").contains("ExitOnOutOfMemoryError=true"));
    String own = flagsWith("-XX:-ExitOnOutOfMemoryError");
    assertTrue(own.contains("ExitOnOutOfMemoryError=false"), own);
    assertTrue(own.contains("MaxRAMPercentage=50.0"), own);
    assertTrue(own.contains("TrimNativeHeapInterval=10000"), own);
  }

  private static String flagsWith(String options) throws IOException, InterruptedException {
    ProcessBuilder launcher =
        new ProcessBuilder(PROGRAM.toString(), "--help").redirectErrorStream(true);
    launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));
    launcher.environment().put("JAVA_TOOL_OPTIONS", options);
    launcher.environment().put("BALSA_JAVA_OPTS", "-XX:+PrintFlagsFinal");
    Process process = launcher.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.replaceAll(" += ", "=");
  }

  /** After copying, moving or installing, the jars have other paths. */
  @Test
  @Tag("extended")
  void aCopiedInstallationKeepsItsClassArchive(@TempDir Path elsewhere) throws Exception {
    Path loaded = elsewhere.resolve("loaded.txt");
    Path root = PROGRAM.getParent().getParent();
    copy(root.resolve("target/launch"), elsewhere.resolve("balsa"));
    copy(root.resolve("bin"), elsewhere.resolve("balsa/bin"));
    Path program = elsewhere.resolve("balsa/bin/balsa");
    assertTrue(program.toFile().setExecutable(true));
    ProcessBuilder launcher =
        new ProcessBuilder(program.toString(), "--help")
            .redirectErrorStream(true)
            .redirectOutput(elsewhere.resolve("said.txt").toFile());
    launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));
    launcher.environment().put("BALSA_JAVA_OPTS", "-Xlog:class+load:file=" + loaded);
    assertEquals(0, launcher.start().waitFor());
    assertTrue(
        Files.readString(loaded)
            .contains("dev.balsa.server.config.CommandLine source: shared objects file"));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  /** The server speaks to a person at a terminal, but the JVM cannot tell which stream is one. */
  @Test
  @Needs(Program.SCRIPT)
  void passesWhichStreamsAreTerminalsToTheServer() throws Exception {
    String asChild = "; exit";
    String typed = outputAtATerminal(asChild);
    assertTrue(typed.contains("-Dbalsa.terminal.in=true"), typed);
    assertTrue(typed.contains("-Dbalsa.terminal.err=true"), typed);
    String fed = outputAtATerminal("</dev/null" + asChild);
    assertFalse(fed.contains("-Dbalsa.terminal.in"), fed);
  }

  private String outputAtATerminal(String end) throws Exception {
    ProcessBuilder launcher =
        new ProcessBuilder(
                Program.SCRIPT.path().toString(), "-qec", "'" + PROGRAM + "'" + end, "/dev/null")
            .redirectErrorStream(true);
    launcher.environment().put("JAVA_HOME", javaHome.toString());
    Process process = launcher.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }

  /** Without a UTF-8 locale, the JVM replaces each such letter with two identical characters. */
  @Test
  void argumentsSurviveAnyLocale() throws Exception {
    for (String locale : List.of("C", "xx_YY.UTF-8")) {
      ProcessBuilder launcher =
          new ProcessBuilder(
                  "sh",
                  "-c",
                  "exec \"$0\" \"$(printf '%s\\303\\274\\303\\237' --gr)\"",
                  PROGRAM.toString())
              .redirectErrorStream(true);
      launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));
      launcher.environment().put("LC_ALL", locale);
      Process process = launcher.start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(output.contains("--gr\u00fc\u00df"), output);
    }
  }

  /** The JVM refuses to start with both, and with {@code -Xshare} beside a cache. */
  @Test
  void anAheadOfTimeCacheDisablesTheClassArchive() throws Exception {
    for (String own : List.of("-XX:AOTCache=balsa.aot", "-XX:AOTCacheOutput=balsa.aot")) {
      List<String> options = optionsWith(own);
      assertTrue(options.contains(own), options::toString);
      assertFalse(options.stream().anyMatch(LauncherTest::isOfTheArchive), options::toString);
    }
    assertTrue(optionsWith("").stream().anyMatch(LauncherTest::isOfTheArchive));
  }

  /** tools/dist/test/old-processor shows what such code does on another processor. */
  @Test
  void theClassArchiveHasNoMachineCode() throws Exception {
    ProcessBuilder launcher =
        new ProcessBuilder(PROGRAM.toString(), "--help").redirectErrorStream(true);
    launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));
    launcher.environment().put("BALSA_JAVA_OPTS", "-Xlog:aot,aot+codecache+init");
    byte[] output = launcher.start().getInputStream().readAllBytes();
    String log = new String(output, StandardCharsets.UTF_8);
    assertTrue(log.contains("Opened AOT cache"), log);
    assertFalse(log.contains("AOT code entries"), log);
  }

  private static boolean isOfTheArchive(String option) {
    return option.startsWith("-XX:SharedArchiveFile")
        || option.startsWith("-Xshare")
        || option.matches("-XX:AOTCache=.*/server-.*");
  }
}
