package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Etcdctl.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The flags for connections, with a server whose certificate no authority has signed. */
class TlsCommandsTest {

  private static EmbeddedBalsa server;
  private static Ctl ctl;
  private static Ctl withoutScheme;

  @TempDir private static Path directory;

  @BeforeAll
  static void start() throws Exception {
    makeCertificate();
    server =
        EmbeddedBalsa.builder()
            .flag("cert-file", directory.resolve("CERTIFICATE").toString())
            .flag("key-file", directory.resolve("PRIVATE KEY").toString())
            .listen()
            .start();
    String url = server.endpoints().get(0);
    assertTrue(url.startsWith("https://"), url);
    ctl = new Ctl(url);
    withoutScheme = new Ctl(url.substring("https://".length()));
    assertEquals("OK\n", ctl.balsactl("", "put", "k", "value", "--insecure-skip-tls-verify").out());
  }

  private static void makeCertificate() throws Exception {
    String password = "changeit";
    Path store = directory.resolve("store");
    String keytool =
        ChildJvm.tool("keytool")
            + " -J-XX:TieredStopAtLevel=1"
            + " -genkeypair -keyalg EC -alias own -dname CN=elsewhere -storetype PKCS12 -storepass "
            + password
            + " -keystore";
    List<String> command = new ArrayList<>(List.of(keytool.split(" ")));
    command.add(store.toString());
    Process made = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(made.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, made.waitFor(), output);
    KeyStore keys = KeyStore.getInstance(store.toFile(), password.toCharArray());
    write("CERTIFICATE", keys.getCertificate("own").getEncoded());
    write("PRIVATE KEY", keys.getKey("own", password.toCharArray()).getEncoded());
  }

  private static void write(String what, byte[] content) throws IOException {
    String text = Base64.getMimeEncoder().encodeToString(content);
    Files.writeString(
        directory.resolve(what),
        "-----BEGIN " + what + "-----\n" + text + "\n-----END " + what + "-----\n");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Output get(Ctl with, String... flags) {
    return get("60s", with, flags);
  }

  /** For a server that cannot be reached, which is tried again until the timeout. */
  private static Output getInVain(Ctl with, String... flags) {
    Output output = get("2s", with, flags);
    assertNotEquals(0, output.exit(), output::toString);
    return output;
  }

  private static Output get(String timeout, Ctl with, String... flags) {
    String[] words = new String[flags.length + 3];
    System.arraycopy(flags, 0, words, 0, flags.length);
    words[flags.length] = "--command-timeout=" + timeout;
    words[flags.length + 1] = "get";
    words[flags.length + 2] = "k";
    return with.balsactl("", words);
  }

  @Test
  void anUnknownCertificateIsAcceptedOnlyOnRequest() {
    assertTrue(getInVain(ctl).err().contains("certificat"));
    assertEquals("k\nvalue\n", get(ctl, "--insecure-skip-tls-verify").out());
    Map<String, String> variable = Map.of("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "true");
    assertEquals("k\nvalue\n", ctl.balsactl(variable, "", "get", "k").out());
  }

  @Test
  void endpointsWithoutASchemeUseTlsIfAFlagAsksForIt() {
    assertEquals("k\nvalue\n", get(withoutScheme, "--insecure-skip-tls-verify").out());
    assertEquals("", getInVain(withoutScheme).out());
    String refused = getInVain(withoutScheme, "--insecure-transport=false").err();
    assertTrue(refused.contains("certificat"), refused);
  }

  @Test
  void commandsForEachServerAcceptEndpointsWithoutAScheme() {
    Output status = withoutScheme.balsactl("", "--insecure-skip-tls-verify", "endpoint", "status");
    assertTrue(status.out().startsWith(withoutScheme.endpoint() + ", "), status.toString());
  }

  @Test
  void theConsolesCallsAcceptTheSameCertificates() {
    Output tree = withoutScheme.balsactl("", "--insecure-skip-tls-verify", "tree");
    assertEquals("k\n", tree.out(), tree.err());
  }

  @Test
  @Tag("extended")
  void messagesThatAreLargerThanAllowedFailAtOnce() {
    String[] small = {"--insecure-skip-tls-verify", "--max-recv-bytes=10"};
    assertTrue(get(ctl, small).err().contains("RESOURCE_EXHAUSTED"), get(ctl, small).err());
    Output put =
        ctl.balsactl(
            "", "put", "k", "x".repeat(99), "--insecure-skip-tls-verify", "--max-request-bytes=50");
    assertTrue(put.err().contains("RESOURCE_EXHAUSTED"), put.err());
  }

  @Test
  void debugPrintsTheSettingsWithoutSecrets() {
    Output debug = get(ctl, "--insecure-skip-tls-verify", "--debug", "--auth-jwt-token=s3cret");
    assertEquals("k\nvalue\n", debug.out());
    assertTrue(debug.err().contains("ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true"), debug.err());
    assertTrue(debug.err().contains("READY"), debug.err());
    assertTrue(!debug.err().contains("s3cret"), debug.err());
    String refused = get(ctl, "--debug", "--secret=s3cret").err();
    assertTrue(refused.contains("ETCDCTL_DEBUG") && !refused.contains("s3cret"), refused);
  }

  @Test
  void undoReadsFromALocalServerWithoutTlsAndFromOneWithIt() {
    try (EmbeddedBalsa restored = EmbeddedBalsa.builder().listen().start()) {
      restored.client().kv().put("lost", "found").await();
      String plain = restored.endpoints().get(0).replace("http://", "");
      for (String source : List.of(plain, withoutScheme.endpoint())) {
        Output undo =
            ctl.balsactl(
                "", "undo", "lost", "-y", "--from-server", source, "--insecure-skip-tls-verify");
        assertEquals(0, undo.exit(), undo::toString);
        assertEquals("found", server.client().kv().get("lost").await().orElseThrow().valueText());
      }
    }
  }
}
