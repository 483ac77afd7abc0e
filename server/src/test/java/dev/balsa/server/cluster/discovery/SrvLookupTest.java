package dev.balsa.server.cluster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.DnsServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SrvLookupTest {

  private static final String NAME = "_etcd-server._tcp.etcd";
  private static final int SERVFAIL = 2;
  private static final int REFUSED = 5;

  private static SrvLookup lookup(DnsServer dns) {
    return new SrvLookup(dns.address(), new SrvLookup.SearchList(List.of("a.test", "b.test"), 5));
  }

  @ParameterizedTest
  @ValueSource(ints = {SERVFAIL, REFUSED})
  void aSearchDomainThatFailsDoesNotHideTheNextOne(int code) throws IOException {
    try (DnsServer dns =
        new DnsServer(Map.of(NAME + ".b.test", List.of(new DnsServer.Place("m1.test", 2380))))) {
      dns.fail(NAME + ".a.test", code);
      assertEquals(List.of(new SrvRecord(0, 0, 2380, "m1.test.")), lookup(dns).find(NAME));
    }
  }

  @Test
  void ifNoDomainHasRecordsTheErrorNamesTheOneThatFailed() throws IOException {
    try (DnsServer dns = new DnsServer(Map.of())) {
      dns.fail(NAME + ".a.test", SERVFAIL);
      String message =
          assertThrows(DiscoveryException.class, () -> lookup(dns).find(NAME)).getMessage();
      assertTrue(message.contains(NAME + ".a.test: DNS server failure"), message);
    }
  }
}
