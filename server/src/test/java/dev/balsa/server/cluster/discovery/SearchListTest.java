package dev.balsa.server.cluster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SearchListTest {

  @Test
  void expandsAShortNameWithTheSearchDomains() {
    SrvLookup.SearchList pod =
        SrvLookup.SearchList.parse(
            List.of(
                "# of a pod",
                "nameserver 10.96.0.10",
                "search shop.svc.cluster.local svc.cluster.local",
                "options timeout:2 ndots:5"));
    assertEquals(
        List.of(
            "_etcd-server._tcp.etcd.shop.svc.cluster.local",
            "_etcd-server._tcp.etcd.svc.cluster.local",
            "_etcd-server._tcp.etcd"),
        pod.names("_etcd-server._tcp.etcd"));
    assertEquals(List.of("a.b."), pod.names("a.b."));
  }

  @Test
  void aNameWithDotsIsTriedAsItIsFirst() {
    SrvLookup.SearchList plain =
        SrvLookup.SearchList.parse(List.of("domain old.test", "search  corp.test ", ""));
    assertEquals(List.of("a.b", "a.b.corp.test"), plain.names("a.b"));
    assertEquals(List.of("a.b"), SrvLookup.SearchList.parse(List.of()).names("a.b"));
  }
}
