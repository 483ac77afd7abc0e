package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.tls.CommonRecipe;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster and its Java clients work with certificates that Java's own checks reject. */
class CommonRecipesTest extends ServerCluster {

  private CommonRecipe.Issued files;

  @Override
  String peerScheme() {
    return "https";
  }

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder
        .set(
            MemberSettings.LISTEN_CLIENT_URLS,
            List.of(URI.create("http://127.0.0.1:0"), URI.create("https://127.0.0.1:0")))
        .set(ClientTlsSettings.CERT_FILE, files.certificate().toString())
        .set(ClientTlsSettings.KEY_FILE, files.key().toString())
        .set(ClientTlsSettings.TRUSTED_CA_FILE, files.trusted().toString())
        .set(ClientTlsSettings.CLIENT_CERT_AUTH, true)
        .set(PeerTlsSettings.PEER_CERT_FILE, files.certificate().toString())
        .set(PeerTlsSettings.PEER_KEY_FILE, files.key().toString())
        .set(PeerTlsSettings.PEER_TRUSTED_CA_FILE, files.trusted().toString())
        .set(PeerTlsSettings.PEER_CLIENT_CERT_AUTH, true);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void aClusterFormsAndServesTheJavaClient(CommonRecipe recipe) throws Exception {
    files = recipe.issue(directory);
    form();
    for (Tls trust : List.of(Tls.trusting(files.trusted()), Tls.insecureSkipVerify())) {
      put(0, "k", "by a plain client");
      try (BalsaClient client =
          BalsaClient.builder()
              .endpoints(server(0).endpoints().get(1))
              .tls(trust.identity(files.certificate(), files.key()))
              .requestTimeout(Duration.ofMinutes(1))
              .build()) {
        client.kv().put("k", recipe.name()).await();
      }
      assertEquals(recipe.name(), get(2, "k"));
    }
  }
}
