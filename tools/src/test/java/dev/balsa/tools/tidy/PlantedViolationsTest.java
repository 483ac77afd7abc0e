package dev.balsa.tools.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies the rules: each must report a violation, and accept similar valid code. */
class PlantedViolationsTest {

  @ParameterizedTest
  @CsvSource({
    "Helper, @Test void a() {}, 1",
    "KvTest, @Test void a() {}, 0",
    "KvTest, @Disabled @Test void a() {}, 1",
    "KvTest, @DisabledOnOs(OS.WINDOWS) @Test void a() {}, 0",
    "KvTest, @Tag(\"slow\") @Test void a() {}, 1",
    "KvTest, @Tag(\"extended\") @Test void a() {}, 0",
    "KvTest, boolean all = Boolean.getBoolean(\"kv.all\");, 1",
  })
  void detectsATestThatNoProfileRuns(String className, String member, int violations) {
    Path path = Path.of("server/src/test/java", className + ".java");
    SourceFile file = SourceFile.of(path, "class " + className + " {\n" + member + "\n}");
    assertEquals(violations, new TestProfiles().check(file).size());
  }

  @ParameterizedTest
  @CsvSource({
    "String[] all = System.getenv(\"PATH\").split(\":\");, 1",
    "boolean installed = Program.ETCD.find().isPresent();, 1",
    "Path etcd = Path.of(\"/usr/bin/etcd\");, 1",
    "Process nginx = new ProcessBuilder(\"nginx\").start();, 1",
    "void a() { assumeTrue(Files.isExecutable(etcd)); }, 1",
    "'Path java = Path.of(System.getProperty(\"java.home\"), \"bin\", \"java\");', 1",
    "String java = System.getProperty(\"java.home\") + \"/bin/java\";, 1",
    "String home = System.getProperty(\"java.home\");, 0",
    "@Needs(Program.ETCD) void a() { run(Program.ETCD.path()); }, 0",
  })
  void detectsATestThatLooksForAProgram(String member, int violations) {
    Path path = Path.of("server/src/test/java/KvTest.java");
    SourceFile file = SourceFile.of(path, "class KvTest {\n" + member + "\n}");
    assertEquals(violations, new ProgramLookups().check(file).size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Thread.onSpinWait(); | 1",
        "Thread.yield(); | 1",
        "Thread.sleep(5); | 1",
        "TimeUnit.MILLISECONDS.sleep(5); | 1",
        "LockSupport.parkNanos(5); | 1",
        "Thread.onSpinWait(); // races with the close | 0",
        "simulated.sleep(5); | 0",
        "long seed = System.nanoTime(); | 1",
        "long seed = new Random().nextLong(); | 1",
        "long seed = Long.getLong(\"fuzz.seed\", System.nanoTime()); | 0",
      })
  void detectsATestThatWaitsInItsOwnWayOrCannotBeGivenItsSeed(String statement, int violations) {
    Path path = Path.of("server/src/test/java/KvTest.java");
    SourceFile file = SourceFile.of(path, "class KvTest { void a() {\n" + statement + "\n}}");
    assertEquals(violations, new BannedCalls().check(file).size());
  }

  @ParameterizedTest
  @CsvSource({"server, 1", "jepsen-tests, 0"})
  void detectsAnErrorTextOutsideTheTable(String module, int violations) {
    SourceFile file = inMethod(module, "dev.balsa.any", "fail(\"etcdserver: no leader\");");
    assertEquals(violations, new ErrorTexts().check(file).size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "long t = System.currentTimeMillis();",
        "long t = System.nanoTime();",
        "var t = Instant.now();",
        "var r = new Random();",
        "var r = new java.util.Random ( );",
        "int i = ThreadLocalRandom.current().nextInt();",
        "double d = Math.random();",
        "var id = UUID.randomUUID();",
        "Thread.sleep(5);",
        "Collections.shuffle(list);",
        "CompletableFuture.runAsync(task);",
        "CompletableFuture.supplyAsync(() -> compute());",
        "future.thenApplyAsync(f);",
        "list.parallelStream();",
        "Executors.newFixedThreadPool(2);",
        "new Thread(task).start();",
      })
  void detectsBannedCallsEvenInTheServer(String statement) {
    assertEquals(
        1,
        new BannedCalls().check(inMethod("server", "dev.balsa.server.member", statement)).size(),
        statement);
    assertEquals(
        1,
        new BannedCalls().check(inMethod("raft", "dev.balsa.raft", statement)).size(),
        statement);
    assertEquals(
        0,
        new BannedCalls()
            .check(inMethod("server", "dev.balsa.server.platform.env", statement))
            .size(),
        statement);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "// System.nanoTime() is banned",
        "String s = \"System.nanoTime()\";",
        "var r = new Random(seed);",
        "Collections.shuffle(list, random);",
        "CompletableFuture.runAsync(task, executor);",
        "long t = clock.nanoTime();",
      })
  void ignoresLookalikesOfBannedCalls(String statement) {
    assertEquals(List.of(), new BannedCalls().check(inMethod("raft", "dev.balsa.raft", statement)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "long t = System.nanoTime();",
        "new Thread(task).start();",
        "reply.orTimeout(1, SECONDS);",
        "lock.wait(5);",
        "var set = ConcurrentHashMap.newKeySet();",
      })
  void detectsWhatTheClientMayOnlyDoInItsEnvironment(String statement) {
    Rule rule = new BannedCalls();
    assertEquals(1, rule.check(inMethod("client", "dev.balsa.client.recipes", statement)).size());
    assertEquals(0, rule.check(inMethod("client", "dev.balsa.client.env", statement)).size());
  }

  @Test
  void detectsForbiddenModuleDependencies() {
    Rule rule = new ModuleArrows();
    assertCount(1, rule, "raft", "package dev.balsa.raft;\nimport dev.balsa.wal.Wal;\n");
    assertCount(1, rule, "raft", "package dev.balsa.raft;\nimport java.nio.file.Path;\n");
    assertCount(1, rule, "wal", "package dev.balsa.wal;\nclass A { dev.balsa.raft.RaftCore c; }\n");
    assertCount(1, rule, "mvcc", "package dev.balsa.mvcc;\nclass A { io.grpc.Status s; }\n");
    assertCount(1, rule, "mvcc", "package dev.balsa.mvcc;\nimport com.fasterxml.Json;\n");
    assertCount(0, rule, "wal", "package dev.balsa.wal;\nimport dev.balsa.raft.Entry;\n");
    assertCount(0, rule, "watch", "package dev.balsa.watch;\nimport dev.balsa.mvcc.View;\n");
  }

  @Test
  void detectsForbiddenDependenciesInsideTheServer() {
    assertArrow(1, "server.member", "server.api.services.KvService");
    assertArrow(1, "server.platform.logging", "server.config.BalsaConfig");
    assertArrow(1, "server.state.apply", "server.member.Member");
    assertArrow(1, "server.bootstrap", "server.BalsaServer");
    assertArrow(0, "server.training", "server.BalsaServer");
    assertArrow(1, "server.mystery", "server.member.Member");
    assertArrow(0, "server.api.services", "server.member.Member");
    assertArrow(0, "server.api.services", "server.api.calls.UnaryCall");
    assertArrow(0, "server", "server.api.transport.ClientPort");
  }

  private static void assertArrow(int expected, String from, String to) {
    String text = "package dev.balsa." + from + ";\nimport dev.balsa." + to + ";\n";
    assertCount(expected, new ServerArrows(), "server", text);
  }

  @Test
  void detectsHashOrderIterationUnlessExplained() {
    Rule rule = new HashOrder();
    String map = "Map<String, String> m = new HashMap<>();\n";
    assertEquals(
        1,
        rule.check(inMethod("raft", "dev.balsa.raft", map + "for (String k : m.keySet()) {}"))
            .size());
    assertEquals(
        1, rule.check(inMethod("raft", "dev.balsa.raft", map + "m.forEach(this::send);")).size());
    assertEquals(0, rule.check(inMethod("raft", "dev.balsa.raft", map + "m.get(k);")).size());
    assertEquals(
        0,
        rule.check(
                inMethod(
                    "raft",
                    "dev.balsa.raft",
                    map + "// The order does not show: a sum.\nm.forEach(this::add);"))
            .size());
  }

  @Test
  void detectsMutableStatics() {
    Rule rule = PlainRules::noMutableStatics;
    assertCount(1, rule, "raft", inClass("private static int counter;"));
    assertCount(1, rule, "raft", inClass("static volatile A instance = null;"));
    assertCount(
        1, rule, "raft", inClass("static final Map<A, A> ALL = new ConcurrentHashMap<>();"));
    assertCount(1, rule, "raft", inClass("static final AtomicLong NEXT = new AtomicLong();"));
    assertCount(0, rule, "raft", inClass("static final int MAX = 1;"));
    assertCount(0, rule, "raft", inClass("static int max(int a) {\n    return a;\n  }"));
    assertCount(0, rule, "raft", inClass("static List<A> all() {\n    return List.of();\n  }"));
    assertCount(0, rule, "raft", inClass("static final class B {}"));
  }

  @Test
  void detectsProcessExitOutsideMainMethods() {
    Rule rule = PlainRules::noExit;
    String exits = " {\n    System.exit(1);\n  }";
    assertCount(1, rule, "server", inClass("void f()" + exits));
    assertCount(0, rule, "server", inClass("public static void main(String[] a)" + exits));
  }

  @Test
  void detectsMarkersOfDeferredWork() {
    assertCount(1, PlainRules::nothingPutOff, "raft", "// TO" + "DO: later\n");
    assertCount(1, PlainRules::nothingPutOff, "raft", "// good enough for n" + "ow\n");
    assertCount(0, PlainRules::nothingPutOff, "raft", "// known for nowhere else\n");
  }

  @Test
  void emptyDocCommentsAreNoticed() {
    assertCount(1, PlainRules::noEmptyDocs, "raft", "/*" + "* */\n");
    assertCount(1, PlainRules::noEmptyDocs, "raft", "/*" + "*\n *\n */\n");
    assertCount(0, PlainRules::noEmptyDocs, "raft", "/** Text. */\n/* */\n\"a/**/b\"\n");
  }

  @Test
  void detectsMachineSpecificPathsAndHosts() {
    assertCount(1, PlainRules::noWorkplace, "raft", "// see /wo" + "rk/notes\n");
    assertCount(1, PlainRules::noWorkplace, "raft", "String image = \"qu" + "ay.io/x\";\n");
    assertCount(0, PlainRules::noWorkplace, "raft", "// see https://example.org/homework/notes\n");
  }

  @Test
  void longFilesAreNoticed() {
    String longest = "int a; // with a comment\n".repeat(PlainRules.MAX_CODE_LINES);
    assertCount(0, PlainRules::notTooLong, "raft", longest);
    assertCount(1, PlainRules::notTooLong, "raft", longest + "\"a literal\"\n");
  }

  @Test
  void commentsAndBlankLinesMakeNoFileLong() {
    String commented = "/**\n * Why.\n */\n\n// How.\nint a;\n".repeat(PlainRules.MAX_CODE_LINES);
    assertCount(0, PlainRules::notTooLong, "raft", commented);
  }

  @Test
  void aPackageWithoutDocumentationIsNoticed() {
    SourceFile alone = file("raft", "A", "package dev.balsa.raft.quorum;\nclass A {}\n");
    SourceFile info =
        file("raft", "package-info", "/** Arithmetic. */\npackage dev.balsa.raft.quorum;\n");
    assertEquals(Set.of("dev.balsa.raft.quorum"), TidyTest.packagesWithoutInfo(List.of(alone)));
    assertEquals(Set.of(), TidyTest.packagesWithoutInfo(List.of(alone, info)));
  }

  @Test
  void aPublicTypeWithoutJavadocIsNoticed() {
    String begin = "package dev.balsa.client;\n\nimport java.util.List;\n\n";
    PublicDocs rule = new PublicDocs();
    assertCount(1, rule, "client", begin + "public final class A {}\n");
    assertCount(1, rule, "client", begin + "@Deprecated\npublic record A(int b) {}\n");
    assertCount(1, rule, "client", begin + "/** A. */\npublic class A {\n  public enum B {}\n}\n");
    assertCount(0, rule, "client", begin + "/** A. */\n@Deprecated\npublic final class A {}\n");
    assertCount(0, rule, "client", begin + "final class A {}\n");
  }

  private static void assertCount(int expected, Rule rule, String module, String text) {
    assertEquals(expected, rule.check(file(module, "A", text)).size(), text);
  }

  private static String inClass(String member) {
    return "package p;\nclass A {\n  " + member + "\n}\n";
  }

  private static SourceFile inMethod(String module, String packageName, String statements) {
    return file(
        module,
        "A",
        "package " + packageName + ";\nclass A {\n  void f() {\n" + statements + "\n  }\n}\n");
  }

  private static SourceFile file(String module, String name, String text) {
    return SourceFile.of(Path.of(module, "src/main/java/p", name + ".java"), text);
  }

  @ParameterizedTest
  @CsvSource({
    "Kv, Throwable e, throw e;, 1",
    "Kv, RuntimeException | OutOfMemoryError e, log(e);, 1",
    "Kv, RuntimeException | LinkageError e, log(e);, 0",
    "Wal, IOException | Error e, if (open) { close(); } throw e;, 0",
    "Wal, IOException | Error e, if (open) { throw e; }, 1",
    "Recovery, Throwable e, log(e);, 0",
  })
  void detectsAnErrorThatIsCaughtOutsideABoundary(
      String className, String caught, String block, int violations) {
    Path path = Path.of("server/src/main/java", className + ".java");
    String text =
        "class %s { void a() { try { b(); } catch (%s) { %s } } }"
            .formatted(className, caught, block);
    assertEquals(violations, new ErrorBoundaries().check(SourceFile.of(path, text)).size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "client", "mvcc"})
  void detectsASizeThatIsTakenFromTheHeap(String module) {
    assertEquals(
        1,
        new BannedCalls()
            .check(inMethod(module, "dev.balsa." + module, "long size = jvm.maxMemory() / 8;"))
            .size());
  }
}
