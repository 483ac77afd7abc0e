package dev.balsa.server.member.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.member.health.HandshakeProbe.Outcome;
import dev.balsa.server.member.health.HandshakeProbe.Result;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a member tries a new connection to a peer, and what it concludes. */
class PeerHandshakesTest {
  private static final URI URL = URI.create("https://peer:2380");
  private static final URI WORKING = URI.create("https://other:2380");
  private static final Map<Long, String> REFUSED = Map.of(7L, "why");

  private Outcome outcome = Outcome.ACCEPTED;
  private List<URI> urls = List.of(URL);
  private boolean dialled = true;
  private int ownReloads;
  private OptionalInt theirReloads = OptionalInt.of(0);
  private int probes;
  private long nanos;

  private final PeerHandshakes handshakes =
      new PeerHandshakes(
          (url, whenDone) -> {
            probes++;
            whenDone.accept(new Result(url.equals(URL) ? outcome : Outcome.ACCEPTED, "why"));
          });

  private Map<Long, String> refusedAfter(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nanos += 1_000_000_000L;
      var peer = new PeerHandshakes.Peer(7, urls, dialled, theirReloads);
      handshakes.poll(List.of(peer), ownReloads, nanos);
    }
    return handshakes.refused();
  }

  @Test
  void aConnectedPeerIsProbedOnlyOnceForEachChangeOfFiles() {
    dialled = false;
    refusedAfter(3);
    dialled = true;
    refusedAfter(1_000);
    assertEquals(0, probes);
    ownReloads++;
    refusedAfter(1_000);
    theirReloads = OptionalInt.of(1);
    refusedAfter(1_000);
    theirReloads = OptionalInt.empty();
    assertEquals(Map.of(), refusedAfter(1_000));
    assertEquals(2, probes);
  }

  @ParameterizedTest
  @EnumSource(names = {"REJECTED", "CLOSED"})
  void aRefusalEndsEvenIfThePeerReportsNoChange(Outcome refusal) {
    ownReloads++;
    outcome = refusal;
    assertEquals(Map.of(), refusedAfter(3));
    assertEquals(REFUSED, refusedAfter(1));
    outcome = Outcome.UNREACHABLE;
    assertEquals(REFUSED, refusedAfter(10));
    outcome = Outcome.ACCEPTED;
    assertEquals(Map.of(), refusedAfter(5));
  }

  @ParameterizedTest
  @EnumSource(names = {"UNREACHABLE", "CLOSED"})
  void aPeerThatIsDownRefusesNothing(Outcome down) {
    dialled = false;
    outcome = Outcome.REJECTED;
    assertEquals(REFUSED, refusedAfter(10));
    outcome = down;
    assertEquals(Map.of(), refusedAfter(5));
    assertEquals(Map.of(), refusedAfter(100));
  }

  @Test
  void oneUrlThatWorksIsEnough() {
    ownReloads++;
    outcome = Outcome.REJECTED;
    urls = List.of(URL, WORKING);
    assertEquals(Map.of(), refusedAfter(100));
  }

  @Test
  void aRefusalGoesWithItsPeer() {
    ownReloads++;
    outcome = Outcome.REJECTED;
    assertEquals(REFUSED, refusedAfter(10));
    handshakes.poll(List.of(), ownReloads, nanos);
    assertEquals(Map.of(), handshakes.refused());
  }
}
