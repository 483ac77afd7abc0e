package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerHandshakeTest {

  @ParameterizedTest
  @ValueSource(strings = {"unix:///run/m1", "unix:///run/josé", "unix:///run/jos%C3%A9"})
  void theCallersUrlsArriveAsTheMemberListHasThem(String url) {
    PeerHandshake sent =
        new PeerHandshake(PeerHandshake.PROTOCOL, 1, 2, 3, List.of("http://m1:2380", url));
    assertEquals(sent, PeerHandshake.of(sent.toMetadata()));
  }
}
