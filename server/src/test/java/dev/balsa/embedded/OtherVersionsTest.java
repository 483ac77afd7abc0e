package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.backend.RocksVersion;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Ports;
import dev.balsa.server.client.GoldenRecords;
import dev.balsa.server.state.auth.AuthConfig;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applications that bring their own versions of gRPC, Gson and protobuf. The build puts the oldest
 * ones into {@code target/other-versions}.
 */
class OtherVersionsTest {

  private static final Pattern JAR = Pattern.compile("([a-z4-]+)-\\d.*\\.jar");

  /**
   * Jars of other clients, which are on the class path of these tests but not of an application.
   */
  private static final Pattern FOREIGN =
      Pattern.compile(".*/(io/etcd|io/vertx|io/netty|grpc-netty)/.*");

  /** The libraries for JSON Web Tokens, which these applications exclude. */
  private static final Pattern EXCLUDED = Pattern.compile("jose4j|slf4j-.*");

  private static final Pattern NONE = Pattern.compile("");

  private static final Pattern OURS_ALONE = Pattern.compile("grpc-(inprocess|services)");

  private static List<String> ownClassPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(each -> !FOREIGN.matcher(each.replace(File.separatorChar, '/')).matches())
        .filter(each -> !EXCLUDED.matcher(artifact(Path.of(each))).matches())
        .toList();
  }

  private static String artifact(Path jar) {
    Matcher matcher = JAR.matcher(jar.getFileName().toString());
    return matcher.matches() ? matcher.group(1) : "";
  }

  private static String classPathWith(Path others, Pattern unnamed) throws IOException {
    List<Path> jars;
    try (Stream<Path> files = Files.list(others)) {
      jars = files.filter(each -> !unnamed.matcher(artifact(each)).matches()).toList();
    }
    assertFalse(jars.isEmpty(), "nothing in " + others);
    List<String> replaced = jars.stream().map(OtherVersionsTest::artifact).toList();
    List<String> path = new ArrayList<>();
    jars.forEach(each -> path.add(each.toString()));
    for (String each : ownClassPath()) {
      if (!replaced.contains(artifact(Path.of(each)))) {
        path.add(each);
      }
    }
    return String.join(File.pathSeparator, path);
  }

  @Test
  void clientAndServerRunWithWhatTheApplicationHas() throws Exception {
    assertRuns(classPathWith(others("oldest"), NONE));
  }

  @Test
  void theOldestGsonReadsAndWritesTheSameRecords() throws Exception {
    try (URLClassLoader loader = new LastingLoader(classPathWith(others("oldest"), NONE))) {
      Method main = loader.loadClass(GoldenRecords.class.getName()).getMethod("main");
      assertDoesNotThrow(() -> main.invoke(null));
    }
  }

  /**
   * The versions that Maven resolves if an application pins three of gRPC's modules to its own
   * version.
   */
  @Test
  @Tag("extended")
  void clientAndServerRunWhereGrpcIsOfSeveralVersions() throws Exception {
    assertRuns(classPathWith(others("oldest"), OURS_ALONE), SecuredApplication.class.getName());
  }

  /** The artifacts that keep Balsa's version: after jetcd, and before an application's own gRPC. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "grpc-(inprocess|services|netty-shaded)",
        "grpc-(inprocess|services|api|context|core|util)"
      })
  void aTransportThatDoesNotFitTheCoreOfGrpcIsRefusedWithTheRemedy(String ours, @TempDir Path data)
      throws Exception {
    String path = classPathWith(others("oldest"), Pattern.compile(ours));
    try (URLClassLoader loader = new LastingLoader(path)) {
      String message = refusalOfAJoin(loader, data);
      assertTrue(message.contains("<artifactId>grpc-bom</artifactId><version>1.62.2<"), message);
      assertTrue(message.contains("enforcedPlatform(\"io.grpc:grpc-bom:1.62.2\")"), message);
    }
  }

  @Test
  void anOldRocksDbIsRefusedBeforeTheMemberJoins(@TempDir Path data) throws Exception {
    String path = String.join(File.pathSeparator, ownClassPath());
    try (URLClassLoader loader =
        new LastingLoader(path) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals("org.rocksdb.TablePropertiesCollectorFactory")) { // as in version 7
              throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
          }
        }) {
      String message = refusalOfAJoin(loader, data);
      assertTrue(message.contains("org.rocksdb:rocksdbjni:" + RocksVersion.TESTED), message);
    }
    assertTrue(
        ownClassPath().stream().anyMatch(jar -> jar.contains("rocksdbjni-" + RocksVersion.TESTED)),
        "the advice names the version of the build");
  }

  private static String refusalOfAJoin(ClassLoader loader, Path data)
      throws ReflectiveOperationException {
    Object builder =
        loader.loadClass(EmbeddedBalsa.class.getName()).getMethod("builder").invoke(null);
    Object addresses = new String[] {"127.0.0.1:" + Ports.free()};
    builder.getClass().getMethod("join", String[].class).invoke(builder, addresses);
    builder.getClass().getMethod("directory", Path.class).invoke(builder, data);
    Method start = builder.getClass().getMethod("startAsync");
    return assertThrows(InvocationTargetException.class, () -> start.invoke(builder))
        .getCause()
        .getMessage();
  }

  /** Netty does not use {@code Unsafe} unless a JVM option enables it. */
  @Test
  @Tag("extended")
  void clientAndServerRunWithoutUnsafe() throws Exception {
    assertRuns(
        List.of("-Dio.grpc.netty.shaded.io.netty.noUnsafe=true"),
        String.join(File.pathSeparator, ownClassPath()));
  }

  private static Path others(String versions) {
    return Path.of(System.getProperty("test.build.directory", "target"), "other-versions", versions)
        .toAbsolutePath();
  }

  private static void assertRuns(String classPath, String... more) throws Exception {
    assertRuns(List.of(), classPath, more);
  }

  private static void assertRuns(List<String> options, String classPath, String... more)
      throws Exception {
    ChildJvm.Result application =
        ChildJvm.quick("-XX:+UseSerialGC")
            .options(options)
            .classPath(classPath)
            .run(SmallApplication.class, (Object[]) more);
    assertEquals(0, application.exitCode(), application.output());
    assertTrue(application.output().contains(SmallApplication.DONE), application.output());
  }

  /** Simulates a merged jar in which the service files of some of gRPC's jars were overwritten. */
  private static final class ServiceFilesLost extends LastingLoader {

    private final Pattern lost;

    /**
     * @param lost matches the URLs of the files that are lost
     */
    private ServiceFilesLost(String path, String lost) {
      super(path);
      this.lost = Pattern.compile(lost);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      return Collections.enumeration(
          Collections.list(super.getResources(name)).stream()
              .filter(each -> !name.startsWith("META-INF/services/io.grpc") || !isLost(each))
              .toList());
    }

    private boolean isLost(URL resource) {
      return lost.matcher(resource.toString()).find();
    }
  }

  @Test
  void theClientRunsWhereServiceFilesWereLostAndLeavesNoEventLoop() throws Exception {
    String path = String.join(File.pathSeparator, ownClassPath());
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();
        URLClassLoader loader = new ServiceFilesLost(path, "/grpc-core-")) {
      Object output =
          loader
              .loadClass(SmallApplication.class.getName())
              .getMethod("use", String.class)
              .invoke(null, balsa.endpoints().stream().collect(Collectors.joining()));
      assertEquals("hello", output);
      // Threads that need a class after the class loader is closed would fail.
      assertEquals(List.of(), eventLoopsOf(loader));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/grpc-core-",
        "/grpc-(util|netty-shaded)-.*(Resolver|Balancer)Provider",
        "/grpc-"
      })
  @Tag("extended")
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a Unix domain socket")
  void aClusterFormsWhicheverServiceFilesWereLost(String lost, @TempDir Path directory)
      throws Exception {
    String path = String.join(File.pathSeparator, ownClassPath());
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader = new ServiceFilesLost(path, lost)) {
      Thread.currentThread().setContextClassLoader(loader); // where gRPC looks if it finds no file
      Method main =
          loader.loadClass(ClusterApplication.class.getName()).getMethod("main", String[].class);
      assertDoesNotThrow(() -> main.invoke(null, (Object) new String[] {directory.toString()}));
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  @Test
  void jsonWebTokensWithoutTheirLibraryAreRefusedWithItsName(@TempDir Path directory)
      throws Exception {
    Path key = Files.write(directory.resolve("key"), new byte[1]);
    String path = String.join(File.pathSeparator, ownClassPath());
    try (URLClassLoader loader = new LastingLoader(path)) {
      Method jwt =
          loader
              .loadClass(AuthConfig.TokenKind.class.getName())
              .getMethod("jwt", String.class, Path.class, Path.class, long.class);
      Throwable refusal =
          assertThrows(
                  InvocationTargetException.class, () -> jwt.invoke(null, "HS256", null, key, 60))
              .getCause();
      assertTrue(refusal.getMessage().contains("org.bitbucket.b_c:jose4j"), refusal::toString);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private static List<String> eventLoopsOf(ClassLoader loader) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getClass().getClassLoader() == loader)
        .map(Thread::getName)
        .filter(name -> !name.startsWith("globalEventExecutor")) // has loaded all that it needs
        .filter(name -> !name.matches("balsa-client-\\d+")) // close() does not wait for callbacks
        .toList();
  }
}
