package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.server.cluster.discovery.DiscoveryException;
import dev.balsa.server.cluster.discovery.SrvEndpoints;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Clients find their servers by the records of a domain, as with etcd. */
class SrvEndpointsTest {

  @Test
  void endpointsWithTlsComeFirst() throws Exception {
    try (DnsServer records =
        new DnsServer(
            Map.of(
                "_etcd-client._tcp.example.com",
                List.of(new DnsServer.Place("m1.example.com", 2379)),
                "_etcd-client-ssl._tcp.example.com",
                List.of(new DnsServer.Place("m2.example.com", 2380)),
                "_etcd-client-blue._tcp.example.com",
                List.of(new DnsServer.Place("m3.example.com", 2379))))) {
      SrvEndpoints endpoints = new SrvEndpoints(records.address());
      assertEquals(
          List.of("https://m2.example.com:2380", "http://m1.example.com:2379"),
          endpoints.find("example.com", ""));
      assertEquals(List.of("http://m3.example.com:2379"), endpoints.find("example.com", "blue"));
      assertThrows(DiscoveryException.class, () -> endpoints.find("example.org", ""));
    }
  }
}
