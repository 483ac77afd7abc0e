package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which certificates a member accepts from members that it connects to. */
class CalledMemberTest {

  @TempDir Path directory;

  private static TlsConfig config(
      KeyFiles own, TestAuthority authority, List<String> commonNames, List<String> hostNames) {
    return new TlsConfig(
        "peer",
        own,
        own,
        authority.certificate(),
        true,
        null,
        commonNames,
        hostNames,
        false,
        ContextRecipe.ALL_VERSIONS,
        List.of(),
        false);
  }

  @Test
  void checksAllowedNamesOnOutgoingConnectionsToo() throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "known");
    KeyFiles member = authority.issue("member", Wish.of("member", "127.0.0.1", "m.test"));
    KeyFiles guest = authority.issue("guest", Wish.of("guest", "127.0.0.1", "guest.test"));
    TlsConfig byName = config(member, authority, List.of("x", "member"), List.of());
    TlsConfig byHost = config(member, authority, List.of(), List.of("m.test"));
    TlsConfig anyName = config(guest, authority, List.of(), List.of());
    try (TlsGreeter other = new TlsGreeter(TlsServer.open(byName));
        TlsGreeter stranger = new TlsGreeter(TlsServer.open(anyName))) {
      assertEquals("member", other.greets(TlsClient.open(byName).context()));
      assertEquals("member", other.greets(TlsClient.open(byHost).context()));
      assertEquals("", stranger.greets(TlsClient.open(byName).context()));
      assertEquals("", stranger.greets(TlsClient.open(byHost).context()));
    }
  }
}
