package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rejected member receives the reason as a TLS alert, and logs etcd's message for it. */
class CertificateAlertsTest {

  @TempDir Path directory;

  private TestAuthority authority;
  private KeyFiles member;

  private TlsConfig config(KeyFiles own, Path revocations, List<String> commonNames) {
    return new TlsConfig(
        "peer",
        own,
        own,
        authority.certificate(),
        true,
        revocations,
        commonNames,
        List.of(),
        false,
        ContextRecipe.ALL_VERSIONS,
        List.of(),
        false);
  }

  private String told(KeyFiles caller, TlsGreeter greeter) throws IOException {
    return greeter.answers(TlsClient.open(config(caller, null, List.of())).context());
  }

  @Test
  void eachReasonHasItsAlert() throws Exception {
    authority = TestAuthority.in(directory, "known");
    member = authority.issue("member", Wish.of("member", "127.0.0.1"));
    KeyFiles guest = authority.issue("guest", Wish.of("guest", "127.0.0.1"));
    KeyFiles old = authority.issue("old", Wish.of("member", "127.0.0.1").expired());
    KeyFiles revoked = authority.issue("revoked", Wish.of("member", "127.0.0.1"));
    Path revocations = authority.revoke(authority.lastSerial());
    KeyFiles stranger =
        TestAuthority.in(directory.resolve("unknown"), "unknown")
            .issue("stranger", Wish.of("member", "127.0.0.1"));
    TlsConfig strict = config(member, revocations, List.of("member"));
    try (TlsGreeter greeter = new TlsGreeter(TlsServer.open(strict))) {
      assertEquals("member", told(member, greeter));
      assertEquals("remote error: tls: bad certificate", told(guest, greeter));
      assertEquals("remote error: tls: expired certificate", told(old, greeter));
      assertEquals("remote error: tls: revoked certificate", told(revoked, greeter));
      assertEquals("remote error: tls: unknown certificate authority", told(stranger, greeter));
      assertEquals(
          "remote error: tls: certificate required",
          greeter.answers(TlsClient.forCalls(authority.certificate(), null, false).context()));
    }
  }
}
