package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.tools.mirror.ExpiringKeys;
import dev.balsa.tools.mirror.Mirror;
import dev.balsa.tools.mirror.MirrorConfig;
import dev.balsa.tools.mirror.MirrorException;
import dev.balsa.tools.mirror.MirrorWatcher;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The destination of a mirror may be the last copy of what its source has lost. */
class RestoredMirrorSourceTest {

  @Test
  @Timeout(120)
  void aRunningMirrorStopsAndKeepsTheDestinationWhenItsSourceIsRestored() {
    try (EmbeddedBalsa original = EmbeddedBalsa.start();
        EmbeddedBalsa restored = EmbeddedBalsa.start();
        EmbeddedBalsa destination = EmbeddedBalsa.start()) {
      original.client().kv().put("order/1", "paid").await();
      AtomicReference<EmbeddedBalsa> serving = new AtomicReference<>(original);
      MirrorWatcher restoring =
          new MirrorWatcher() {
            @Override
            public boolean isStopped() {
              return false;
            }

            @Override
            public void onMessage(String text) {}

            @Override
            public void progress(Progress progress) {
              if (destination.client().kv().get("order/1").await().isPresent()) {
                serving.set(restored);
                original.member(0).stop();
              }
            }
          };
      MirrorConfig all =
          new MirrorConfig(
              Bytes.EMPTY, Bytes.EMPTY, 128, true, false, false, 0, ExpiringKeys.refuse);
      try (BalsaClient source =
          BalsaClient.builder()
              .endpoints("source")
              .channels(name -> serving.get().member(0).channelBuilder())
              .build()) {
        Mirror mirror = new Mirror(source, destination.client(), all, restoring);
        String message = assertThrows(MirrorException.class, mirror::run).getMessage();
        assertTrue(message.contains("restored"), message);
      }
      assertTrue(destination.client().kv().get("order/1").await().isPresent());
    }
  }
}
