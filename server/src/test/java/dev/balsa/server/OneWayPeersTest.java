package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.withRetries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MoveLeaderRequest;
import dev.balsa.programs.cluster.Relay;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The third member can connect to the others, but they cannot connect to it. */
class OneWayPeersTest extends ServerCluster {

  private static final int UNREACHABLE = 2;

  private Relay firewall;

  private TlsConfig.KeyFiles keys;
  private TestAuthority authority;

  @Override
  void portsAreChosen() {
    firewall = new Relay(peerPort(UNREACHABLE));
    firewall.cut();
    authority = TestAuthority.in(directory.resolve("certificates"), "known");
    keys = authority.issue("member", Wish.of("member", "localhost", "127.0.0.1"));
  }

  @Override
  String peerScheme() {
    return "https";
  }

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder
        .set(PeerTlsSettings.PEER_CERT_FILE, keys.certificate().toString())
        .set(PeerTlsSettings.PEER_KEY_FILE, keys.key().toString())
        .set(PeerTlsSettings.PEER_TRUSTED_CA_FILE, authority.certificate().toString())
        .set(PeerTlsSettings.PEER_CLIENT_CERT_AUTH, true)
        .set(MemberSettings.SNAPSHOT_COUNT, 10L)
        .set(MemberSettings.SNAPSHOT_CATCHUP_ENTRIES, 5L);
  }

  @Override
  public String peerUrl(int i) {
    return i == UNREACHABLE ? peerScheme() + "://127.0.0.1:" + firewall.port() : super.peerUrl(i);
  }

  @Override
  String listenPeerUrl(int i) {
    return super.peerUrl(i);
  }

  @AfterEach
  void closeFirewall() {
    firewall.close();
  }

  @Test
  @Tag("extended")
  void aMemberThatPeersCannotDialServesLeadsAndCatchesUp() throws Exception {
    form();
    put(UNREACHABLE, "a", "1");
    assertEquals("1", get(0, "a"));
    long id = server(UNREACHABLE).memberApi().cluster().memberId();
    withRetries(
        () ->
            MaintenanceGrpc.newBlockingStub(channel(leader()))
                .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build()));
    for (int i = 0; i < SIZE; i++) {
      put(i, "b", "by " + i);
      assertEquals("by " + i, get(UNREACHABLE, "b"));
    }
    assertEquals(UNREACHABLE, leader());
    queriesItsLeases();
    getsASnapshot();
  }

  @Test
  @Tag("extended")
  void anAddedMemberThatPeersCannotDialStarts() throws Exception {
    portsAreChosen();
    start(0, config(0, "new", 0));
    put(0, "a", "1");
    MemberAddRequest add =
        MemberAddRequest.newBuilder().addPeerURLs(peerUrl(UNREACHABLE)).setIsLearner(true).build();
    withRetries(() -> ClusterGrpc.newBlockingStub(channel(0)).memberAdd(add));

    start(UNREACHABLE, config(UNREACHABLE, "existing", 0, UNREACHABLE));
    assertEquals(2, server(UNREACHABLE).memberApi().cluster().members().size());
  }

  /** The log entries that it missed are gone when it returns. */
  private void getsASnapshot() {
    stop(UNREACHABLE);
    for (int i = 0; i < 30; i++) {
      put(0, "c", "c" + i);
    }
    start(UNREACHABLE);
    assertEquals("c29", get(UNREACHABLE, "c"));
  }

  /** Sends the requests that followers make to the leader outside of Raft. */
  private void queriesItsLeases() {
    LeaseGrpc.LeaseBlockingStub follower = LeaseGrpc.newBlockingStub(channel(0));
    long lease =
        withRetries(() -> follower.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()))
            .getID();
    LeaseTimeToLiveRequest asked = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    assertTrue(withRetries(() -> follower.leaseTimeToLive(asked)).getTTL() > 50);
  }
}
