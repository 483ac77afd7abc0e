package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that waits for a majority stops waiting when its start is cancelled. */
@Timeout(180)
class GivenUpStartTest {

  @Test
  void aMemberThatFailsToStartAbortsTheStartOfTheOthers(@TempDir Path directory) throws Exception {
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().members(2).directory(directory);
    String second;
    try (EmbeddedBalsa balsa = builder.start()) {
      balsa.client().kv().put("a", "1").await();
      second = balsa.member(1).name();
    }
    damageLog(directory.resolve(second));
    UncheckedIOException refused = assertThrows(UncheckedIOException.class, builder::start);
    assertTrue(refused.getMessage().contains("log damaged"), refused.getMessage());
  }

  @Test
  void closingEndsAStartThatWaitsForAMajority() throws Exception {
    EmbeddedBalsa balsa = twoThatWait().start();
    balsa.members().forEach(EmbeddedMember::stop);
    CompletableFuture<Void> start = startAlone(balsa.member(0));
    balsa.close();
    assertGivenUp(start);
    assertFalse(balsa.member(0).isRunning());
  }

  @Test
  void stoppingEndsAStartThatWaitsForAMajorityAndTheNextOneServes() throws Exception {
    try (EmbeddedBalsa balsa = twoThatWait().breakable().start()) {
      balsa.client().kv().put("a", "1").await();
      balsa.members().forEach(EmbeddedMember::stop);
      CompletableFuture<Void> start = startAlone(balsa.member(0));
      balsa.member(0).stop();
      assertGivenUp(start);
      start = startAlone(balsa.member(0));
      balsa.faults().kill(balsa.member(0));
      assertGivenUp(start);
      balsa.faults().repair();
      assertEquals("1", balsa.client().kv().get("a").await().orElseThrow().valueText());
    }
  }

  /** Without a timeout, the start of a single member would return at once. */
  private static EmbeddedBalsa.Builder twoThatWait() {
    return EmbeddedBalsa.builder().members(2).startTimeout(Duration.ofHours(1));
  }

  private static void assertGivenUp(CompletableFuture<Void> start) {
    CompletionException end = assertThrows(CompletionException.class, start::join);
    assertEquals("the start was cancelled", end.getCause().getMessage());
  }

  /** Starts a member that needs another one, and returns once it waits for a majority. */
  private static CompletableFuture<Void> startAlone(EmbeddedMember member) throws Exception {
    CompletableFuture<Void> end = new CompletableFuture<>();
    Thread starter =
        new Thread(
            () -> {
              try {
                member.start();
                end.complete(null);
              } catch (RuntimeException e) {
                end.completeExceptionally(e);
              }
            });
    starter.setDaemon(true);
    starter.start();
    Eventually.until("it waits for a majority", () -> end.isDone() || someoneWaits());
    assertFalse(end.isDone(), "started, or failed, alone");
    return end;
  }

  private static boolean someoneWaits() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getName().startsWith("balsa-start"))
        .flatMap(thread -> Arrays.stream(thread.getValue()))
        .anyMatch(frame -> frame.getClassName().endsWith(".StartupMonitor"));
  }

  /** Flips bits in the middle of the records. */
  private static void damageLog(Path home) throws IOException {
    Path segment;
    try (Stream<Path> files = Files.list(home.resolve("member").resolve("wal"))) {
      segment = files.filter(file -> file.toString().endsWith(".wal")).sorted().findFirst().get();
    }
    byte[] bytes = Files.readAllBytes(segment);
    for (int i = 64; i < 256; i++) {
      bytes[i] ^= 0x55;
    }
    Files.write(segment, bytes);
  }
}
