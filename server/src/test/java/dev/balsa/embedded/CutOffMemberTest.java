package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchIterator;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.programs.cluster.Relay;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An embedded member that runs, but hears nothing from its peers. */
@Timeout(120)
@Tag("extended")
class CutOffMemberTest {

  private final int[] ports = Ports.free(6);

  private EmbeddedBalsa start(int index, Relay toFirst) {
    String[] urls = {Ports.url(toFirst.port()), Ports.url(ports[1]), Ports.url(ports[2])};
    return EmbeddedBalsa.builder()
        .name("app-" + index)
        .flag("listen-peer-urls", Ports.url(ports[index]))
        .flag("initial-advertise-peer-urls", urls[index])
        .flag("listen-client-urls", Ports.url(ports[3 + index]))
        .flag("advertise-client-urls", Ports.url(ports[3 + index]))
        .flag("initial-cluster", "app-0=%s,app-1=%s,app-2=%s".formatted(urls[0], urls[1], urls[2]))
        .startAsync();
  }

  @Test
  void itsClientReadsWritesAndWatchesThroughTheOtherMembers() {
    try (Relay toFirst = new Relay(ports[0]);
        EmbeddedBalsa first = start(0, toFirst);
        EmbeddedBalsa second = start(1, toFirst);
        EmbeddedBalsa third = start(2, toFirst);
        BalsaClient client =
            first.ready().join().clientBuilder().requestTimeout(Duration.ofMinutes(1)).build();
        WatchIterator changes = client.watches().iterate(Watch.key("k"))) {
      second.ready().join();
      third.ready().join();
      assertEquals(3, client.cluster().members().await().size());
      changes.watcher().started().await();
      toFirst.cut();
      Eventually.until(
          "the leader is lost", () -> !first.member(0).memberApi().cluster().status().hasLeader());

      long revision = client.kv().put("k", "v").await().revision();

      assertEquals("v", client.kv().get("k").await().orElseThrow().valueText());
      assertEquals(revision, changes.next().revision());
      assertEquals(EmbeddedState.RUNNING, first.state());
    }
  }
}
