package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** URLs of members and clients, parsed as in etcd. */
class UrlListTest {

  @Test
  void hostsMayHaveTheNamesThatComposeAndOthersGiveThem() {
    for (String url : List.of("http://shop_etcd_1:2379", "https://etcd.1:2379", "http://_a:1")) {
      assertEquals(url, UrlList.parseOne(url).toString());
    }
  }

  @Test
  void theSchemeMayBeUpperCase() {
    assertEquals("http://Shop:2379", UrlList.parseOne("HTTP://Shop:2379").toString());
    assertEquals("unix://a/b", UrlList.parseOne("Unix://a/b").toString());
  }

  @Test
  void theInitialClusterAcceptsSuchHostNames() {
    BalsaConfig config =
        CommandLine.parse(
                List.of(
                    "--name=shop_etcd_1",
                    "--listen-peer-urls=HTTP://127.0.0.1:2380",
                    "--initial-advertise-peer-urls=http://shop_etcd_1:2380",
                    "--initial-cluster=shop_etcd_1=HTTP://shop_etcd_1:2380,b=http://etcd.2:2380",
                    "--listen-client-urls=http://127.0.0.1:2379",
                    "--advertise-client-urls=http://shop_etcd_1:2379"),
                Map.of())
            .config();
    assertEquals(2, config.initialCluster().peerUrls().size());
  }

  @Test
  void rejectsUrlsWithoutHostOrPort() {
    for (String url :
        List.of("http://:2379", "http://shop_etcd_1", "http://a_b:x", "http://a_b:99999")) {
      IllegalArgumentException refused =
          assertThrows(IllegalArgumentException.class, () -> UrlList.parseOne(url));
      assertTrue(refused.getMessage().contains(url), refused.getMessage());
    }
  }
}
