package dev.balsa.tools.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Plants cycles, and code that only resembles one. */
class PackageCyclesTest {

  @Test
  void reportsACycleOfThreePackagesInEachOfThem() {
    assertEquals(
        List.of(
            "package cycle: dev.balsa.a -> dev.balsa.b -> dev.balsa.a.c -> dev.balsa.a",
            "package cycle: dev.balsa.b -> dev.balsa.a.c -> dev.balsa.a -> dev.balsa.b",
            "package cycle: dev.balsa.a.c -> dev.balsa.a -> dev.balsa.b -> dev.balsa.a.c"),
        violations(
            source("main", "a", "import dev.balsa.b.B;"),
            source("main", "b", "import static dev.balsa.a.c.C.VALUE;"),
            source("main", "a.c", "class C { dev.balsa.a.A field; }"),
            source("main", "outside", "import dev.balsa.a.A;")));
  }

  @Test
  void ignoresTestsCommentsAndStrings() {
    assertEquals(
        List.of(),
        violations(
            source("main", "a", "import dev.balsa.b.B;"),
            source("main", "b", "/** {@link dev.balsa.a.A} */ String name = \"dev.balsa.a.A\";"),
            source("test", "b", "import dev.balsa.a.A;")));
  }

  @Test
  void backendsMayUseMvccExceptionButNothingElseOfTheStore() {
    SourceFile store = source("main", "mvcc", "import dev.balsa.mvcc.backend.Backend;");
    SourceFile allowed = source("main", "mvcc.backend", "import dev.balsa.mvcc.MvccException;");
    SourceFile planted = source("main", "mvcc.backend", "import dev.balsa.mvcc.Store;");
    assertEquals(List.of(), violations(store, allowed));
    assertEquals(2, violations(store, allowed, planted).size());
  }

  @Test
  void reportsALongCycleOfClassesInTheClientOnce() {
    assertEquals(0, violationsOfARing(13));
    assertEquals(1, violationsOfARing(14));
  }

  private static long violationsOfARing(int size) {
    List<SourceFile> ring =
        IntStream.range(0, size)
            .mapToObj(
                i ->
                    SourceFile.of(
                        Path.of("client/src/main/java/C" + i + ".java"),
                        "package dev.balsa.a;\nclass C" + i + " { C" + (i + 1) % size + " next; }"))
            .toList();
    Rule rule = new ClassCycles(ring);
    return ring.stream().flatMap(file -> rule.check(file).stream()).count();
  }

  private static List<String> violations(SourceFile... files) {
    List<SourceFile> sources = List.of(files);
    Rule rule = new PackageCycles(sources);
    return sources.stream()
        .flatMap(file -> rule.check(file).stream())
        .map(Violation::message)
        .toList();
  }

  private static SourceFile source(String sourceSet, String packageName, String body) {
    return SourceFile.of(
        Path.of("module/src", sourceSet, "java/A.java"),
        "package dev.balsa." + packageName + ";\n" + body + "\n");
  }
}
