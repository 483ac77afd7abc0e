package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Feeds neither fill a small heap nor hold up the rest of the client, and get every change. */
@Tag("extended")
@Timeout(600)
class ManyFeedsTest {

  private static void run(Object... arguments) throws Exception {
    ChildJvm.Result application =
        ChildJvm.quick("-Xmx256m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError")
            .run(ManyFeeds.class, arguments);
    assertEquals(0, application.exitCode(), application.output());
  }

  @Test
  void tenThousandBlockedFeedsOfACacheGetOneLargePutAll() throws Exception {
    run("cache", "blocked", 10_000, 10_000, 20, 1);
  }

  @Test
  void aThousandCountingFeedsOfACacheGetOneLargePutAll() throws Exception {
    run("cache", "counting", 1_000, 10_000, 20, 1);
  }

  @Test
  void aThousandCountingFeedsOfAMapGetOneLargePutAll() throws Exception {
    run("map", "counting", 1_000, 10_000, 20, 1);
  }

  @Test
  void fortyBlockedFeedsOfASmallCacheCatchUpFromTheStore() throws Exception {
    run("cache", "blocked", 40, 10, 10_000, 120);
  }

  @Test
  void fortyBlockedFeedsOfASmallMapCatchUpFromTheStore() throws Exception {
    run("map", "blocked", 40, 10, 10_000, 50);
  }

  @Test
  void tenThousandBlockedFeedsOfAMapDelayNothingElse() throws Exception {
    run("map", "blocked", 10_000, 1, 1_000, 20);
  }
}
