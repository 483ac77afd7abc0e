package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.dns.HostPort;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinCallsTest {

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1:2380, 127.0.0.1, 10.0.0.1:2380",
    "10.0.0.1:2380, 127.0.1.1, 10.0.0.1:2380",
    "10.0.0.1:2380, 127.0.2.1, 10.0.0.1:2380",
    "10.0.0.1:2380, ::1, 10.0.0.1:2380",
    "10.0.0.1:2380, 10.0.0.2, 10.0.0.2:2380",
    "10.0.0.1:2390, 127.0.0.1, 127.0.0.1:2380",
    "127.0.0.1:2380, 127.0.1.1, 127.0.0.1:2380",
    "127.0.1.2:2380, 127.0.1.1, 127.0.1.1:2380"
  })
  void aLoopbackAddressInTheJoinListStandsForThisMemberUnlessAnotherOneCanHaveIt(
      String own, String resolved, String expected) throws UnknownHostException {
    JoinCalls calls = new JoinCalls(null, List.of(), URI.create("http://" + own));
    assertEquals(
        "http://" + expected,
        calls.url(new HostPort("node1", 2380), InetAddress.getByName(resolved)));
  }
}
