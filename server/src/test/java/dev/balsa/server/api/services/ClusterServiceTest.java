package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.fails;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberUpdateRequest;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterServiceTest {

  @Test
  void aMemberCannotHaveMegabytesOfPeerUrls() {
    List<String> urls = Collections.nCopies(50_000, "http://127.0.0.1:1");
    try (ServerFixture server = new ServerFixture()) {
      ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(server.channel);
      fails(
          EtcdError.MEMBER_BAD_URLS,
          () -> cluster.memberAdd(MemberAddRequest.newBuilder().addAllPeerURLs(urls).build()));
      fails(
          EtcdError.MEMBER_BAD_URLS,
          () ->
              cluster.memberUpdate(MemberUpdateRequest.newBuilder().addAllPeerURLs(urls).build()));
    }
  }
}
