package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.tls.CommonRecipe;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Balsa member and a real etcd authenticate each other with certificates, in both directions. */
@Needs({Program.ETCD, Program.ETCDCTL})
class JoinedOverTlsTest {
  private static final Duration HEARTBEAT = Duration.ofMillis(100);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  @TempDir private Path directory;

  private static String run(Etcdctl etcdctl, String... command) {
    Etcdctl.Output output = etcdctl.run(command);
    assertEquals(0, output.exit(), output.err());
    return output.out();
  }

  private static void join(
      BalsaConfig.Builder settings, Etcdctl etcdctl, int etcdPort, Path authority, KeyFiles own) {
    String plain = settings.build().initialAdvertisePeerUrls().get(0).toString();
    String url = plain.replace("http:", "https:");
    run(etcdctl, "member", "add", "balsa", "--learner", "--peer-urls=" + url);
    settings
        .set(MemberSettings.NAME, "balsa")
        .set(MemberSettings.LISTEN_PEER_URLS, List.of(URI.create(url)))
        .set(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS, List.of(URI.create(url)))
        .set(ClusterSettings.INITIAL_CLUSTER_STATE, "existing")
        .set(
            ClusterSettings.INITIAL_CLUSTER,
            "default=https://127.0.0.1:" + etcdPort + ",balsa=" + url)
        .set(PeerTlsSettings.PEER_CERT_FILE, own.certificate().toString())
        .set(PeerTlsSettings.PEER_KEY_FILE, own.key().toString())
        .set(PeerTlsSettings.PEER_TRUSTED_CA_FILE, authority.toString())
        .set(PeerTlsSettings.PEER_CLIENT_CERT_AUTH, true);
  }

  @Test
  void aMemberJoinsAndLeadsWhereBothSidesAskForCertificates() {
    TestAuthority authority = TestAuthority.in(directory, "members");
    KeyFiles theirs = authority.issue("etcd", Wish.of("etcd", "127.0.0.1"));
    KeyFiles own = authority.issue("balsa", Wish.of("balsa", "127.0.0.1"));
    joinsAndLeads(theirs, own, authority.certificate());
  }

  /** Nothing in the member's own files hints at the TLS library that etcd's certificate needs. */
  @Test
  void aMemberJoinsAnEtcdWhoseCertificateNeedsTheOtherTlsLibrary() throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "members");
    CommonRecipe.Issued theirs = CommonRecipe.KUBERNETES.issue(directory);
    Path both =
        Files.writeString(
            directory.resolve("both.pem"),
            Files.readString(authority.certificate()) + Files.readString(theirs.trusted()));
    joinsAndLeads(
        new KeyFiles(theirs.certificate(), theirs.key()),
        authority.issue("balsa", Wish.of("balsa", "127.0.0.1")),
        both);
  }

  private static void joinsAndLeads(KeyFiles theirs, KeyFiles own, Path trusted) {
    try (EtcdProcess etcd =
        EtcdProcess.start(
            "--peer-cert-file=" + theirs.certificate(),
            "--peer-key-file=" + theirs.key(),
            "--peer-trusted-ca-file=" + trusted,
            "--peer-client-cert-auth")) {
      Etcdctl there = new Etcdctl(etcd.endpoint());
      try (BalsaSubject balsa =
          BalsaSubject.start(
              HEARTBEAT,
              ELECTION_TIMEOUT,
              settings -> join(settings, there, etcd.peerPort(), trusted, own))) {
        String id =
            run(there, "member", "list")
                .lines()
                .filter(line -> line.contains("balsa"))
                .map(line -> line.split(",", -1)[0])
                .findFirst()
                .get();
        Eventually.value(
            "it catches up",
            () -> there.run("member", "promote", id),
            output -> output.exit() == 0);
        Eventually.value(
            "it hears of its promotion",
            () -> there.run("move-leader", id),
            output -> output.exit() == 0);
        assertEquals("OK\n", run(there, "put", "k", "by way of the etcd that follows"));
        Etcdctl here = new Etcdctl(balsa.endpoint());
        assertEquals("k\nby way of the etcd that follows\n", run(here, "get", "k"));
      }
    }
  }
}
