package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.DnsServer.Place;
import dev.balsa.server.platform.dns.DnsRecords;
import dev.balsa.server.platform.dns.ReverseNames;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An address has all the names that Go's resolver finds for it. */
class ReverseNamesTest {

  private static final List<Place> TWO =
      List.of(new Place("host.test", 0), new Place("M1.peers.test", 0));

  @TempDir Path directory;

  private List<String> namesOf(String address, String ofJvm, String hosts) throws IOException {
    Path file = directory.resolve("hosts");
    if (!hosts.isEmpty()) {
      Files.writeString(file, hosts);
    }
    String ipv6 = "a.1" + ".0".repeat(28) + ".d.f.ip6.arpa";
    try (DnsServer dns = new DnsServer(Map.of("200.0.9.10.in-addr.arpa", TWO, ipv6, TWO))) {
      return new ReverseNames(file, any -> ofJvm, Optional.of(new DnsRecords(dns.address(), 4)))
          .of(InetAddress.getByName(address));
    }
  }

  @Test
  void everyNameOnEveryLineOfTheHostsFileCountsAndDnsDoesNot() throws IOException {
    String hosts =
        "# none\n\n10.9.0.200\tm1  M1.a.test. # no\r\n10.9.0.2 m2\n 10.9.0.200 m1.b.test";
    assertEquals(List.of("m1", "m1.a.test", "m1.b.test"), namesOf("10.9.0.200", "m1", hosts));
    assertEquals(List.of("m1", "m1.test"), namesOf("fd00::1a", "m1", "fd00:0::001a m1 m1.test"));
  }

  @Test
  void everyPtrRecordCountsEvenIfItsNameDoesNotResolve() throws IOException {
    List<String> both = List.of("host.test", "m1.peers.test");
    assertEquals(both, namesOf("10.9.0.200", "host.test", ""));
    assertEquals(both, namesOf("10.9.0.200", "10.9.0.200", ""));
    assertEquals(both, namesOf("fd00::1a", "fd00:0:0:0:0:0:0:1a", ""));
    assertEquals(List.of(), namesOf("10.9.0.3", "10.9.0.3", ""));
  }
}
