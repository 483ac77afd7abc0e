package dev.balsa.server;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.tls.KeyKind;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Open connections survive any change of the files, so only an alarm shows a wrong one. */
class CertificateRotationTest extends ServerCluster {
  private static final Wish MEMBER = Wish.of("member", "127.0.0.1");
  private static final List<String> ALL = List.of("a", "b", "c");

  /** Longer than it takes to raise an alarm. */
  private static final Duration QUIET = Duration.ofSeconds(10);

  private TestAuthority old;
  private TestAuthority next;

  /** Each member has separate certificates for incoming and outgoing connections. */
  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    BalsaConfig plain = builder.build();
    String prefix = directory.resolve(plain.name()).toString();
    int port = plain.listenPeerUrls().get(0).getPort();
    builder
        .set(MemberSettings.LISTEN_PEER_URLS, List.of(URI.create("https://127.0.0.1:" + port)))
        .set(PeerTlsSettings.PEER_CERT_FILE, prefix + "-in.pem")
        .set(PeerTlsSettings.PEER_KEY_FILE, prefix + "-in.key")
        .set(PeerTlsSettings.PEER_CLIENT_CERT_FILE, prefix + "-out.pem")
        .set(PeerTlsSettings.PEER_CLIENT_KEY_FILE, prefix + "-out.key")
        .set(PeerTlsSettings.PEER_CRL_FILE, prefix + ".crl")
        .set(PeerTlsSettings.PEER_TRUSTED_CA_FILE, prefix + "-ca.pem");
  }

  @BeforeEach
  void startWithTheOldAuthority() throws IOException {
    old = TestAuthority.in(directory.resolve("old"), "old");
    next = TestAuthority.in(directory.resolve("next"), "next");
    for (String name : ALL) {
      replace(name + "-ca.pem", old.certificate());
      replace(name + ".crl", old.revoke());
      renew(name + "-in", old, MEMBER);
      renew(name + "-out", old, MEMBER);
    }
    startThree();
    awaitVoters("a", "b", "c");
    awaitStatus(1, Set.of(), 0);
  }

  private void replace(String file, Path... sources) throws IOException {
    StringBuilder content = new StringBuilder();
    for (Path source : sources) {
      content.append(Files.readString(source));
    }
    Path fresh = Files.writeString(directory.resolve("fresh"), content);
    Files.move(fresh, directory.resolve(file), ATOMIC_MOVE);
  }

  private void renew(String file, TestAuthority issuer, Wish wish) throws IOException {
    KeyFiles issued = issuer.issue(file, wish);
    replace(file + ".key", issued.key());
    replace(file + ".pem", issued.certificate());
  }

  private ClusterStatus clusterStatus() {
    return server("a").memberApi().membership().clusterStatus();
  }

  /** Returns the texts of the alarms. */
  private String awaitStatus(int failuresTolerated, Set<String> lost, int alarms) {
    return Eventually.value(
            "%d failures tolerated, %s lost, %d alarms".formatted(failuresTolerated, lost, alarms),
            this::clusterStatus,
            status ->
                status.getFailuresTolerated() == failuresTolerated
                    && lostIn(status).equals(lost)
                    && alarmsIn(status).size() == alarms)
        .getNoticesList()
        .stream()
        .map(ClusterStatus.Notice::getText)
        .collect(Collectors.joining("\n"));
  }

  private static Set<String> lostIn(ClusterStatus status) {
    return status.getMembersList().stream()
        .filter(ClusterStatus.Member::getLost)
        .map(ClusterStatus.Member::getName)
        .collect(Collectors.toSet());
  }

  private static List<ClusterStatus.Notice> alarmsIn(ClusterStatus status) {
    return status.getNoticesList().stream().filter(ClusterStatus.Notice::getAlarm).toList();
  }

  private void assertStaysQuiet() {
    long end = System.nanoTime() + QUIET.toNanos();
    Eventually.until(
        "the time is over",
        () -> {
          assertEquals(List.of(), alarmsIn(clusterStatus()));
          return System.nanoTime() - end > 0;
        });
  }

  @Test
  @Tag("extended")
  void theOthersNoticeACertificateFromAnAuthorityThatTheyDoNotTrust() throws IOException {
    renew("b-in", next, MEMBER);
    String alarms = awaitStatus(0, Set.of("b"), 2);
    assertTrue(alarms.contains("member a cannot open a new connection to b"), alarms);
    assertTrue(alarms.contains("unknown authority"), alarms);
    String metric = "balsa_cluster_notices{alarm=\"true\",kind=\"peer-handshake\"}";
    assertTrue(page("a", "/metrics").contains(metric));
    put("b", "it keeps its connections");
    assertTrue(page("b", "/readyz").startsWith("200"), "a restart would make matters worse");

    renew("b-in", old, MEMBER);
    awaitStatus(1, Set.of(), 0);
  }

  @Test
  @Tag("extended")
  void replacingTheAuthorityBeforeTheCertificatesRaisesAnAlarm() throws IOException {
    for (String name : ALL) {
      replace(name + "-ca.pem", next.certificate());
    }
    awaitStatus(0, Set.copyOf(ALL), 3);
    for (String name : ALL) {
      renew(name + "-in", next, MEMBER);
      renew(name + "-out", next, MEMBER);
    }
    awaitStatus(1, Set.of(), 0);
  }

  @Test
  @Tag("extended")
  void aMemberNoticesThatItsCertificateIsRevokedOrNotForItsAddress() throws IOException {
    renew("b-out", old, Wish.of("member", "127.0.0.2"));
    awaitStatus(0, Set.of("b"), 1);
    renew("b-out", old, MEMBER);
    awaitStatus(1, Set.of(), 0);
    replace("c.crl", old.revoke(old.lastSerial()));
    String alarm = awaitStatus(0, Set.of("b", "c"), 1);
    assertTrue(alarm.contains("member b cannot open a new connection to c"), alarm);
  }

  @Test
  @Tag("extended")
  void aMemberThatRestartsWithTheWrongCertificateRaisesAnAlarm() throws IOException {
    kill("c");
    renew("c-in", next, MEMBER);
    start("c", 2);
    awaitStatus(0, Set.of("c"), 2);
  }

  @Test
  @Tag("extended")
  void aNewCertificateWithoutItsKeyRaisesAnAlarm() throws IOException {
    KeyFiles issued = old.issue("renewed", MEMBER);
    replace("b-in.pem", issued.certificate());
    String alarm = awaitStatus(1, Set.of(), 1);
    assertTrue(alarm.contains("member b") && alarm.contains("b-in.key"), alarm);
    replace("b-in.key", issued.key());
    awaitStatus(1, Set.of(), 0);
  }

  @Test
  @Tag("extended")
  void theRightProcedureRaisesNoAlarmEvenIfAMemberIsDown() throws IOException {
    for (String name : ALL) {
      replace(name + "-ca.pem", old.certificate(), next.certificate());
    }
    renew("a-in", next, MEMBER.with(KeyKind.ED25519)); // needs the other TLS library
    renew("b-out", next, MEMBER.with(KeyKind.ED25519));
    assertStaysQuiet();
    kill("c");
    for (String name : ALL) {
      renew(name + "-in", next, MEMBER);
      renew(name + "-out", next, MEMBER);
    }
    for (String name : ALL) {
      replace(name + "-ca.pem", next.certificate());
    }
    assertStaysQuiet();
  }
}
