package dev.balsa.client.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import org.junit.jupiter.api.Test;

class HostPortTest {

  private static String of(String url) {
    return HostPort.of(URI.create(HostPort.withSmallScheme(url))).toString();
  }

  @Test
  void parsesHostsThatUriRejects() {
    assertEquals("shop_etcd_1:2379", of("http://shop_etcd_1:2379"));
    assertEquals("etcd.1:2379", of("HTTP://etcd.1:2379"));
    assertEquals("_etcd._tcp.shop:-1", of("https://_etcd._tcp.shop"));
  }

  @Test
  void parsesOtherHostsAsUriDoes() {
    assertEquals("localhost:2379", of("http://localhost:2379"));
    assertEquals("[::1]:2379", of("HttpS://[::1]:2379"));
    assertEquals("127.0.0.1:-1", of("http://127.0.0.1/"));
    assertEquals("null:-1", of("unix:///run/balsa.sock"));
    assertEquals("null:-1", of("http://a_b:c@d_e:1"));
  }

  @Test
  void formatsTheTargetForGrpcChannels() {
    assertEquals("/[::1]:2379", URI.create(new HostPort("[::1]", 2379).target()).getPath());
    assertEquals("/a_b:2379", URI.create(new HostPort("a_b", 2379).target()).getPath());
  }
}
