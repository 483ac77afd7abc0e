package dev.balsa.jepsen.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.jepsen.history.HistoryFile;
import dev.balsa.jepsen.history.RunHistory;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Histories written by hand. Those in {@code bad} name the checker that must reject them in a line
 * {@code # expect CHECKER promise}.
 */
class KnownHistoriesTest {

  private static Stream<Path> files(String kind) throws Exception {
    URL directory = KnownHistoriesTest.class.getResource(kind);
    try (Stream<Path> found = Files.list(Path.of(Objects.requireNonNull(directory).toURI()))) {
      return found.sorted().toList().stream();
    }
  }

  static Stream<Path> good() throws Exception {
    return files("good");
  }

  static Stream<Path> bad() throws Exception {
    return files("bad");
  }

  private static Judgement judge(Path file) throws Exception {
    return Checks.judge(HistoryFile.read(file), CheckOptions.DEFAULT);
  }

  @ParameterizedTest
  @MethodSource("good")
  void acceptsValidHistories(Path file) throws Exception {
    assertEquals("[]", judge(file).findings().toString(), file.getFileName().toString());
  }

  @ParameterizedTest
  @MethodSource("bad")
  void detectsEachInvalidHistoryWithTheRightChecker(Path file) throws Exception {
    String expected =
        Files.readAllLines(file).stream()
            .filter(line -> line.startsWith("# expect "))
            .findFirst()
            .orElseThrow()
            .substring("# expect ".length());
    Judgement verdict = judge(file);
    assertTrue(
        verdict.findings().stream()
            .anyMatch(f -> (f.checker() + " " + f.promise()).startsWith(expected)),
        () -> file.getFileName() + ": " + verdict.findings());
  }

  @ParameterizedTest
  @MethodSource("bad")
  void aMinimizedViolationFailsOnItsOwn(Path file) throws Exception {
    for (Finding finding : judge(file).findings()) {
      RunHistory part = finding.part();
      if (part != null) {
        Judgement again = Checks.judge(part, CheckOptions.DEFAULT);
        assertFalse(again.findings().isEmpty(), () -> file + "\n" + finding);
      }
    }
  }
}
