package dev.balsa.tools.days;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.programs.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A self-signed certificate, which all members show and trust. */
final class PeerCertificate {
  private static final String OPTIONS =
      "-genkeypair -alias peer -keyalg EC -dname CN=peer -ext bc:c -storepass secret -J-XX:TieredStopAtLevel=1";

  private PeerCertificate() {}

  /** Creates its files for names such as {@code ip:127.0.0.1}, and returns their flags. */
  static List<String> create(Path directory, String names) throws IOException {
    Path store = Files.createDirectories(directory).resolve("peer.p12");
    List<String> command =
        new ArrayList<>(List.of(ChildJvm.tool("keytool"), "-keystore", store.toString()));
    command.addAll(List.of(OPTIONS.split(" ")));
    command.addAll(List.of("-ext", "san=" + names));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("keytool failed: " + output);
    }
    try {
      char[] password = "secret".toCharArray();
      KeyStore keys = KeyStore.getInstance(store.toFile(), password);
      Path certificate =
          write(
              directory.resolve("peer.crt"),
              "CERTIFICATE",
              keys.getCertificate("peer").getEncoded());
      Path key =
          write(
              directory.resolve("peer.key"),
              "PRIVATE KEY",
              keys.getKey("peer", password).getEncoded());
      return List.of(
          "--peer-cert-file=" + certificate,
          "--peer-key-file=" + key,
          "--peer-trusted-ca-file=" + certificate,
          "--peer-client-cert-auth=true");
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read " + store, e);
    }
  }

  private static Path write(Path file, String label, byte[] content) throws IOException {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return Files.writeString(
        file, "-----BEGIN %s-----\n%s\n-----END %1$s-----\n".formatted(label, text));
  }
}
