package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** URLs are the same if etcd would say so. */
class PeerUrlsTest {

  @ParameterizedTest
  @CsvSource({"10.0.0.9,true", "10.0.0.10,true", "[fd00::9],true", "10.0.0.11,false"})
  void aNameStandsForItsFirstAddressOrItsLowest(String address, boolean same) throws Exception {
    InetAddress[] ofName = {
      InetAddress.getByName("10.0.0.9"),
      InetAddress.getByName("10.0.0.10"),
      InetAddress.getByName("10.0.0.11"),
      InetAddress.getByName("fd00::9")
    };
    assertEquals(
        same,
        PeerUrls.same(
            List.of("https://m1:2380"),
            List.of("https://" + address + ":2380"),
            host -> host.equals("m1") ? ofName : InetAddress.getAllByName(host)));
  }
}
