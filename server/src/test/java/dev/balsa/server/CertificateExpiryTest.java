package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Form;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections outlive their certificates, so only the status can tell that one has expired. */
@Tag("extended")
class CertificateExpiryTest extends ServerCluster {
  private static final Wish VALID = Wish.of("member", "localhost", "127.0.0.1");

  private TestAuthority authority;

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    BalsaConfig plain = builder.build();
    var files = authority.issue(plain.name(), VALID);
    int port = plain.listenPeerUrls().get(0).getPort();
    builder
        .set(MemberSettings.LISTEN_PEER_URLS, List.of(URI.create("https://127.0.0.1:" + port)))
        .set(PeerTlsSettings.PEER_CERT_FILE, files.certificate().toString())
        .set(PeerTlsSettings.PEER_KEY_FILE, files.key().toString())
        .set(PeerTlsSettings.PEER_TRUSTED_CA_FILE, authority.certificate().toString());
  }

  private ClusterStatus statusAt(String name) {
    return server(name).memberApi().membership().clusterStatus();
  }

  private void awaitStatus(int failuresTolerated, String... notices) {
    Eventually.until(
        failuresTolerated + " failures tolerated, and the notices " + List.of(notices),
        () -> {
          ClusterStatus status = statusAt("a");
          List<String> shown =
              status.getNoticesList().stream()
                  .map(notice -> notice.getKind() + (notice.getAlarm() ? " alarm" : ""))
                  .toList();
          return status.getFailuresTolerated() == failuresTolerated
              && shown.equals(List.of(notices));
        });
  }

  @Test
  void theStatusWarnsBeforeAPeerCertificateExpiresAndCountsItsMemberAsLostAfterwards() {
    authority = TestAuthority.in(directory.resolve("certificates"), "known");
    startThree();
    awaitVoters("a", "b", "c");
    awaitStatus(1);
    String metric = "balsa_certificate_expiry_timestamp_seconds{port=\"peer\"}";
    Eventually.until("the metric", () -> page("b", "/metrics").contains(metric));

    authority.issue("b", new Wish("member", VALID.names(), VALID.kind(), 1, Form.PKCS8));
    awaitStatus(1, "peer-certificate");

    authority.issue("b", VALID.expired());
    awaitStatus(0, "peer-certificate alarm");
    String text = statusAt("a").getNotices(0).getText();
    assertTrue(text.contains("member b") && text.contains("b.pem"), text);
    put("b", "it keeps its connections");
    assertTrue(page("b", "/readyz").startsWith("200"), "a restart would make matters worse");
    assertEquals(1, statusAt("a").getMembersList().stream().filter(each -> each.getLost()).count());

    authority.issue("b", VALID);
    awaitStatus(1);
  }
}
