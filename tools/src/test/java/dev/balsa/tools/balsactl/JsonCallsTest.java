package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import dev.balsa.api.ServerError;
import dev.balsa.client.NotAllowedException;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages of a command share a login, which may become invalid between two of them. */
class JsonCallsTest {

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"simple", "jwt,sign-method=HS256,priv-key=KEY"})
  void aRefusedTokenIsReplacedButALostPermissionIsReported(String tokens) throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "k".repeat(64));
    OutputStream ignored = OutputStream.nullOutputStream();
    Terminal terminal =
        new Terminal(
            InputStream.nullInputStream(), ignored, ignored, BalsaCtlRun.TIMEOUTS, false, null);
    try (EmbeddedBalsa server =
            EmbeddedBalsa.builder()
                .flag("root-password", "r")
                .flag("bcrypt-cost", "4")
                .flag("auth-token", tokens.replace("KEY", key.toString()))
                .listen()
                .start();
        BalsaCtl ctl = new BalsaCtl(terminal)) {
      String endpoint = server.endpoints().get(0);
      asRoot(
          endpoint, "put a 1", "user add ann:a", "role add reader", "user grant-role ann reader");
      asRoot(endpoint, "role grant-permission reader read a --prefix");
      String[] line = {"--endpoints=" + endpoint, "--user=ann:a", "tree", "a"};
      assertEquals(0, Commands.execute(ctl, line));
      JsonCalls calls = new JsonCalls(ctl);
      JsonObject page = new JsonObject();
      page.addProperty("prefix", "YQ==");
      assertEquals(1, calls.post("tree", page).get("keys").getAsInt());

      asRoot(endpoint, "user passwd ann --interactive=false");
      assertEquals(1, calls.post("tree", page).get("keys").getAsInt());

      asRoot(endpoint, "user revoke-role ann reader");
      NotAllowedException refused =
          assertThrows(NotAllowedException.class, () -> calls.post("tree", page));
      assertTrue(ServerError.PERMISSION_DENIED.is(refused), refused::toString);
    }
  }

  private static void asRoot(String endpoint, String... lines) {
    for (String line : lines) {
      Output output = new Ctl(endpoint).balsactl("a\n", ("--user=root:r " + line).split(" ", -1));
      assertEquals(0, output.exit(), output::toString);
    }
  }
}
