package dev.balsa.server.state.auth;

import dev.balsa.client.pem.PemFile;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.ReloadingValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Loads the {@link JwtKeys} from their files, and again when those change.
 *
 * <p>A running member takes a flaw for a file that is still being written, and keeps its keys. A
 * starting one has none to keep, so it warns and uses what it can.
 */
final class JwtKeyFiles {

  private static final Log LOG = Log.of(JwtKeyFiles.class);

  /** The least that RFC 7518 allows. Nothing else shows that a secret is incomplete. */
  private static final int MIN_SECRET_BYTES = 32;

  private final JwtAlgorithm algorithm;
  private final Path publicFile;
  private final Path privateFile;

  /** The length of the private file at the last successful load; negative before the first. */
  private volatile int privateBytes = -1;

  private JwtKeyFiles(JwtAlgorithm algorithm, Path publicFile, Path privateFile) {
    this.algorithm = algorithm;
    this.publicFile = publicFile;
    this.privateFile = privateFile;
  }

  /**
   * Loads the keys. Each call of the result looks at the files.
   *
   * @param publicFile null for none
   * @param privateFile null for none
   */
  static Supplier<JwtKeys> open(JwtAlgorithm algorithm, Path publicFile, Path privateFile)
      throws IOException {
    JwtKeyFiles files = new JwtKeyFiles(algorithm, publicFile, privateFile);
    return ReloadingValue.of("key", "JWT keys", Arrays.asList(publicFile, privateFile), files::load)
        ::current;
  }

  private JwtKeys load() throws IOException {
    byte[] publicPem = read("pub-key", publicFile);
    byte[] privatePem = read("priv-key", privateFile);
    if (algorithm.usesSecret() && privatePem.length < Math.min(MIN_SECRET_BYTES, privateBytes)) {
      onFlaw("the secret in priv-key is shorter than " + MIN_SECRET_BYTES + " bytes");
    }
    JwtKeys keys = JwtKeys.of(algorithm, publicPem, privatePem, this::onFlaw);
    for (Path file : Arrays.asList(publicFile, privateFile)) {
      if (file != null && !algorithm.usesSecret()) {
        new PemFile(file).warnOfSkippedParts();
      }
    }
    privateBytes = privatePem.length;
    return keys;
  }

  private byte[] read(String option, Path file) throws IOException {
    if (file == null) {
      return new byte[0];
    }
    byte[] content;
    try {
      content = Files.readAllBytes(file);
    } catch (IOException e) {
      throw new IOException(option + "=" + file + " cannot be read: " + e, e);
    }
    if (content.length == 0) {
      onFlaw(option + " is empty");
    }
    return content;
  }

  private void onFlaw(String flaw) {
    if (privateBytes >= 0) {
      throw new IllegalArgumentException(flaw);
    }
    LOG.warn("--auth-token: " + flaw + "; the keys are not reloaded until you correct that");
  }
}
