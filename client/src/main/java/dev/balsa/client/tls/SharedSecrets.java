package dev.balsa.client.tls;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.client.pem.TextFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The content of a cluster's secret file: one secret on each line. Its holder proves the first one,
 * and accepts all, so that a secret can be replaced in steps. Immutable; no message quotes it.
 */
public final class SharedSecrets {

  private static final int MIN_BYTES = 16;

  private final byte[] content;
  private final List<byte[]> secrets;

  private SharedSecrets(byte[] content, List<byte[]> secrets) {
    this.content = content;
    this.secrets = secrets;
  }

  /**
   * Reads a file.
   *
   * @throws IOException if it cannot be read or a secret is too short; the message has one line
   */
  public static SharedSecrets read(Path file) throws IOException {
    byte[] content;
    try {
      content = Files.readAllBytes(file);
    } catch (IOException e) {
      throw mayBeOne(file.toString())
          ? new IOException("there is no such file, and its name looks like the secret itself")
          : new IOException(FileErrors.say(file, e), e);
    }
    try {
      return of(content, file.toString());
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Whether a user may have given the secret in place of its file, so that it must not be shown.
   */
  public static boolean mayBeOne(String fileName) {
    return fileName.strip().matches("\\p{XDigit}{32,}");
  }

  /**
   * Takes the text that a file would have.
   *
   * @throws IllegalArgumentException if a secret is too short, a placeholder or the name of a file
   */
  public static SharedSecrets of(String text) {
    // Spring and Kubernetes leave a placeholder as it is if its variable is not set.
    if (text.lines().anyMatch(line -> line.strip().matches("\\$[{(].*[})]"))) {
      throw new IllegalArgumentException("the secret is a placeholder whose variable is not set");
    } else if (new File(text.strip()).isFile()) {
      throw new IllegalArgumentException(
          "the secret is the name of a file: use the setting that takes a file");
    }
    return of(text.getBytes(StandardCharsets.UTF_8), "the secret");
  }

  private static SharedSecrets of(byte[] content, String source) {
    Optional<String> text = TextFiles.decode(content);
    List<String> lines =
        text.orElse("")
            .replace("\ufeff", "") // of files that were joined
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .toList();
    boolean isList = lines.size() > 1 && !isOneSecret(lines);
    if (isList && lines.stream().anyMatch(line -> line.startsWith("#") || line.startsWith("---"))) {
      throw new IllegalArgumentException(
          "each line of " + source + " is a secret, so it cannot have comments");
    }
    List<byte[]> secrets =
        text.isEmpty()
            ? List.of(stripped(content))
            : (isList ? lines : List.of(String.join("\n", lines)))
                .stream().map(line -> line.getBytes(StandardCharsets.UTF_8)).toList();
    if (secrets.stream().anyMatch(secret -> secret.length < MIN_BYTES)) {
      throw new IllegalArgumentException(
          "%s must have at least %d bytes; create it with openssl rand -hex 32"
              .formatted(isList ? "each line of " + source : source, MIN_BYTES));
    }
    return new SharedSecrets(content, secrets);
  }

  /**
   * Whether several lines are a key file, or wrapped base64. Some of their lines are short or
   * widely known, so none of them may count as a secret by itself.
   */
  private static boolean isOneSecret(List<String> lines) {
    String first = lines.get(0);
    boolean wrapped =
        first.matches("[A-Za-z0-9+/]{64}|[A-Za-z0-9+/]{76}")
            && !first.matches("\\p{XDigit}+")
            && lines.get(lines.size() - 1).length() < first.length();
    return wrapped || first.startsWith("#") || first.startsWith("---");
  }

  /** Returns bytes without the white space around them. */
  public static byte[] stripped(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1)
        .strip()
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Returns the secrets in the order of the file; text as UTF-8, whatever the file's encoding. */
  public List<byte[]> all() {
    return secrets.stream().map(byte[]::clone).toList();
  }

  /** Returns the bytes of the file. */
  public byte[] content() {
    return content.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SharedSecrets that && Arrays.equals(content, that.content);
  }

  @Override
  public int hashCode() {
    return secrets.size(); // toString shows it
  }
}
