package dev.balsa.tools.balsactl;

import static dev.balsa.client.x509.DerReader.BITS;
import static dev.balsa.client.x509.DerReader.CONTEXT_0;
import static dev.balsa.client.x509.DerReader.INTEGER;
import static dev.balsa.client.x509.DerReader.OCTETS;
import static dev.balsa.client.x509.DerReader.SEQUENCE;
import static dev.balsa.client.x509.DerReader.wrap;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with a self-signed certificate without a subject, which the JDK cannot parse. */
class NamelessCertificateTest {

  private static final byte[] SHA256_WITH_ECDSA = hex("300a06082a8648ce3d040302");
  private static final byte[] SUBJECT_ALT_NAME = hex("0603551d11");
  private static final byte[] LOOPBACK = hex("87047f000001");
  private static final int GENERALIZED_TIME = 0x18;

  @TempDir Path directory;

  @Test
  void commandsOfEtcdAndOfBalsaWork() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair pair = generator.generateKeyPair();
    String certificate = write("own.pem", "CERTIFICATE", selfSigned(pair));
    String other = write("other.pem", "CERTIFICATE", selfSigned(generator.generateKeyPair()));
    try (EmbeddedBalsa server =
        EmbeddedBalsa.builder()
            .flag("cert-file", certificate)
            .flag("key-file", write("own.key", "PRIVATE KEY", pair.getPrivate().getEncoded()))
            .listen()
            .start()) {
      Ctl ctl = new Ctl(server.endpoints().get(0));
      for (String trust : List.of("--cacert=" + certificate, "--insecure-skip-tls-verify")) {
        Output put = run(ctl, trust, "put", "k", "v");
        assertEquals("OK\n", put.out(), put.err());
        Output tree = run(ctl, trust, "tree");
        assertEquals("k\n", tree.out(), tree.err());
      }
      // The command tries again until its timeout.
      Eventually.contains(
          "x509: ", () -> run(ctl, "--cacert=" + other, "--command-timeout=1s", "tree").err());
    }
  }

  /**
   * The first handshake loads a TLS library, which takes a busy machine longer than the defaults.
   */
  private static Output run(Ctl ctl, String... arguments) {
    Map<String, String> timeouts =
        Map.of("ETCDCTL_DIAL_TIMEOUT", "60s", "ETCDCTL_COMMAND_TIMEOUT", "60s");
    return ctl.balsactl(timeouts, "", arguments);
  }

  private static byte[] selfSigned(KeyPair pair) throws GeneralSecurityException {
    byte[] noName = wrap(SEQUENCE);
    byte[] names = wrap(SEQUENCE, SUBJECT_ALT_NAME, wrap(OCTETS, wrap(SEQUENCE, LOOPBACK)));
    byte[] body =
        wrap(
            SEQUENCE,
            wrap(CONTEXT_0, wrap(INTEGER, hex("02"))),
            wrap(INTEGER, hex("01")),
            SHA256_WITH_ECDSA,
            noName,
            wrap(
                SEQUENCE,
                wrap(GENERALIZED_TIME, "20200101000000Z".getBytes(US_ASCII)),
                wrap(GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII))),
            noName,
            pair.getPublic().getEncoded(),
            wrap(CONTEXT_0 + 3, wrap(SEQUENCE, names)));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(pair.getPrivate());
    signature.update(body);
    return wrap(SEQUENCE, body, SHA256_WITH_ECDSA, wrap(BITS, new byte[1], signature.sign()));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private String write(String file, String label, byte[] content) throws IOException {
    String lines = Base64.getMimeEncoder().encodeToString(content);
    String text = "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    return Files.writeString(directory.resolve(file), text).toString();
  }
}
