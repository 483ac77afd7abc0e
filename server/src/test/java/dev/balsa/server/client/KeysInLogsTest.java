package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.LoggedKeys;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Kv;
import dev.balsa.client.MapCache;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.Watcher;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.logging.LogTap;
import java.util.List;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application's log shows a key only up to its last separator. */
class KeysInLogsTest {

  @AutoClose private final LogTap tap = new LogTap("dev.balsa", new SimpleFormatter()::format);

  private void assertLogsOnlyThePrefix(String... lines) {
    for (String line : lines) {
      Eventually.value(
          line, () -> tap.lines, all -> all.stream().anyMatch(it -> it.contains(line)));
    }
    assertEquals(List.of(), tap.lines.stream().filter(it -> it.contains("Secr3t")).toList());
  }

  @ParameterizedTest
  @CsvSource({"a/b/c, a/b/...", "a/b:c, a/b:...", "a/, a/", "a/b#/1, a/...", "a, ...", "'', ''"})
  void aKeyIsCutAfterItsLastSlashOrColon(String key, String logged) {
    assertEquals(logged, LoggedKeys.shorten(ByteString.copyFromUtf8(key)).toStringUtf8());
  }

  @Test
  void aSystemPropertyShowsWholeKeys() {
    System.setProperty(LoggedKeys.WHOLE, "true");
    try {
      assertEquals("a/b", LoggedKeys.shorten(ByteString.copyFromUtf8("a/b")).toStringUtf8());
    } finally {
      System.clearProperty(LoggedKeys.WHOLE);
    }
  }

  @Test
  void anEmbeddedMemberShortensTheKeysOfSlowRequests() {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .flag("warning-apply-duration", "1ns")
            .flag("warning-unary-request-duration", "1ns")
            .start()) {
      balsa.client().kv().put("written/Secr3t", "").await();
      balsa.client().kv().get("read/Secr3t").await();
      assertLogsOnlyThePrefix("apply request took too long", "written/...", "read/...");
    }
  }

  @Test
  void theClientShortensTheKeyOfAnUnreadableRecordButItsExceptionsDoNot() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      Kv kv = balsa.client().kv();
      SharedMap<Integer> map =
          kv.map("keys/", ValueCodec.ofText(String::valueOf, Integer::valueOf));
      try (MapCache<Integer> _ = map.cache().await();
          Watcher skips = map.listenSkippingUnreadable((_, _) -> {});
          Watcher fails =
              kv.map("keys/", ValueCodec.text())
                  .listenSkippingUnreadable((id, _) -> map.get(id).await())) {
        skips.started().await();
        fails.started().await();
        kv.put("keys/Secr3t", "no number").await();
        assertLogsOnlyThePrefix(
            "an unreadable record", "skips a change", "failed on the key keys/...");
      }
      var failure = assertThrows(InvalidRequestException.class, map.get("Secr3t")::await);
      assertTrue(failure.getMessage().contains("keys/Secr3t"), failure::getMessage);

      var unchecked = map.compute("Secr3t", (_, old) -> old);
      Eventually.until("the failure", unchecked::isDone);
    }
    assertLogsOnlyThePrefix("the write of keys/... failed");
  }
}
