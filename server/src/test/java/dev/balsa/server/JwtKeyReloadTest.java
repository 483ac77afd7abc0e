package dev.balsa.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.pem.PemFile;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.state.auth.TestPem;
import dev.balsa.server.state.auth.TokenProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running member follows the files with the keys for JSON Web Tokens. */
class JwtKeyReloadTest {

  private record Pem(String publicKey, String privateKey) {
    static Pem generate(int bits) {
      try {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        return new Pem(
            new String(TestPem.write(pair.getPublic()), US_ASCII),
            new String(TestPem.oldForm(pair), US_ASCII));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private final Pem old = Pem.generate(256);
  private final Pem next = Pem.generate(384);

  @TempDir private Path directory;

  @AutoClose
  private final LogTap log =
      new LogTap(
          "dev.balsa.server.platform.tls.ReloadingValue",
          line -> line.getMessage() + Arrays.toString(line.getParameters()));

  @AutoClose private BalsaServer server;
  private TokenProvider tokens;

  private void start(String options) throws IOException {
    String flag = "--auth-token=jwt," + options.replace("-key=", "-key=" + directory + "/");
    server = BalsaServer.start(SingleServer.parse(directory.resolve("data"), flag));
    tokens = server.memberApi().authority().tokens();
  }

  private void startWithOldKey(String moreInPublicFile) throws IOException {
    write("public", old.publicKey() + moreInPublicFile);
    write("private", old.privateKey());
    start("sign-method=ES256,pub-key=public,priv-key=private");
  }

  private void write(String file, String content) throws IOException {
    Files.writeString(directory.resolve(file), content);
  }

  private String issue() {
    return tokens.issue("root", 1, "");
  }

  private boolean accepts(String token) {
    return tokens.callerOf(token, 1) != null;
  }

  /** A signature of ES384 is longer than one of ES256. */
  private String awaitTokenOfNextKey(String ofOldKey) {
    return Eventually.value("a new key", this::issue, token -> token.length() > ofOldKey.length());
  }

  private void awaitWarning(String reason, String stillValid) {
    Eventually.contains(
        reason,
        () -> {
          assertTrue(accepts(stillValid) && accepts(issue()));
          return log.lines.toString();
        });
    log.lines.clear();
  }

  @Test
  void tokensAreAcceptedForAsLongAsThePublicFileHasTheirKey() throws IOException {
    startWithOldKey("");
    String first = issue();
    write("public", old.publicKey() + next.publicKey());
    write("private", next.privateKey());
    String second = awaitTokenOfNextKey(first);
    assertTrue(accepts(first) && accepts(second));

    write("public", old.publicKey().replaceAll("(?m)^", "# ") + next.publicKey());
    Eventually.until("the old token is refused", () -> !accepts(first));
    assertTrue(accepts(second));
  }

  @Test
  void unfinishedFilesAreReportedAndTheLastGoodKeysStay() throws IOException {
    startWithOldKey(next.publicKey());
    String first = issue();
    write("private", next.privateKey());
    String second = awaitTokenOfNextKey(first);

    for (int length : new int[] {3, 20, 60, old.publicKey().length() - 5}) {
      write("public", next.publicKey() + old.publicKey().substring(0, length));
      awaitWarning("pub-key has an incomplete key", first);
    }
    write("public", "");
    awaitWarning("pub-key is empty", first);
    write("public", old.publicKey());
    awaitWarning("public and private keys don't match", second);
    write("public", old.publicKey() + next.publicKey());
    write("private", "");
    awaitWarning("priv-key is empty", first);
    write("private", next.privateKey().substring(0, 100));
    awaitWarning("must be a PEM encoded PRIVATE KEY", first);
    Files.delete(directory.resolve("private"));
    awaitWarning("cannot be read", first);

    write("private", next.privateKey());
    write("public", next.publicKey());
    Eventually.until("the old token is refused", () -> !accepts(first));
  }

  @Test
  void aKeyThatIsAppendedToThePrivateFileIsReported() throws IOException {
    write("two.key", old.privateKey() + next.privateKey());
    try (LogTap skipped = new LogTap(PemFile.class.getName(), LogRecord::getMessage)) {
      start("sign-method=ES256,priv-key=two.key");
      assertTrue(skipped.lines.toString().contains("only the first"), skipped.lines::toString);
    }
  }

  @Test
  void aSecretIsReplacedUnlessItLooksCutShort() throws IOException {
    write("secret", "a".repeat(64));
    start("sign-method=HS256,priv-key=secret");
    String first = issue();
    write("secret", "b");
    awaitWarning("shorter than 32 bytes", first);
    write("secret", "b".repeat(32));
    Eventually.until("the old token is refused", () -> !accepts(first));
    assertTrue(accepts(issue()));
  }

  @Test
  void aMemberStartsWithDamageAfterTheFirstPublicKeyAsEarlierReleasesDid() throws IOException {
    startWithOldKey("-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n-----BEGIN");
    assertTrue(accepts(issue()));
    assertFalse(accepts("a.b.c"));
  }
}
