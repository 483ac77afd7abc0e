package dev.balsa.client.tls;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.client.pem.TextFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The content of a cluster's secret file. Each line is blank, a {@code #} comment, or one secret of
 * at least 32 characters of hex, base64 or base64url; white space around a line does not count.
 *
 * <p>A secret is its text, and is never decoded. A member or client identifies itself with the
 * first secret of its file, and accepts others that use any of them, so that a secret can be
 * replaced in steps. Immutable; no message quotes it.
 */
public final class SharedSecrets {

  /** A shell command that creates the file {@code secret} for its owner alone. */
  public static final String RECIPE = "(umask 077; openssl rand -hex 32 > secret)";

  private static final int MIN_CHARACTERS = 32;

  /** Hex is part of both alphabets. A ruler of dashes or slashes is no secret. */
  private static final Pattern ENCODED =
      Pattern.compile("(?=.*\\p{Alnum})([\\p{Alnum}+/]+|[\\p{Alnum}_-]+)={0,2}");

  private final List<String> secrets;

  private SharedSecrets(byte[] content, String source) {
    // A comment may be in any encoding, and other bytes fail in their line.
    List<String> lines =
        TextFiles.decode(content)
            .orElseGet(() -> new String(content, StandardCharsets.ISO_8859_1))
            .replace("\ufeff", "") // of files that were joined
            .lines()
            .map(String::strip)
            .toList();
    Set<String> found = new LinkedHashSet<>();
    for (int index = 0; index < lines.size(); index++) {
      String line = lines.get(index);
      if (isSecret(line)) {
        found.add(line);
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        throw refusal("line %d of %s %s".formatted(index + 1, source, flawOf(line)));
      }
    }
    if (found.isEmpty()) {
      throw refusal(source + " is empty, or has only comments");
    }
    this.secrets = List.copyOf(found);
  }

  private static boolean isSecret(String line) {
    return line.length() >= MIN_CHARACTERS
        && ENCODED.matcher(line).matches()
        && (!line.endsWith("=") || line.length() % 4 == 0);
  }

  private static String flawOf(String line) {
    // Spring and Kubernetes leave a placeholder as it is if its variable is not set.
    if (line.startsWith("$") || line.startsWith("{{")) {
      return "is a placeholder that nothing has replaced";
    }
    return line.length() < MIN_CHARACTERS && ENCODED.matcher(line).matches()
        ? "is too short"
        : "is neither a secret nor a # comment";
  }

  private static IllegalArgumentException refusal(String reason) {
    return new IllegalArgumentException(
        "%s: a secret is one line of at least %d characters of hex, base64 or base64url, such as the output of openssl rand -hex 32"
            .formatted(reason, MIN_CHARACTERS));
  }

  /**
   * Reads a file.
   *
   * @throws IOException if it cannot be read, has an invalid line or has no secret; the message has
   *     one line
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
      return new SharedSecrets(content, file.toString());
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Whether a user may have given the secret in place of its file, so that it must not be shown.
   */
  public static boolean mayBeOne(String fileName) {
    return fileName.lines().map(String::strip).anyMatch(SharedSecrets::isSecret)
        && !new File(fileName).exists();
  }

  /**
   * Takes the text that a file would have.
   *
   * @throws IllegalArgumentException if it has an invalid line, has no secret, or names a file
   */
  public static SharedSecrets of(String text) {
    // A long path can be valid base64.
    if (new File(text.strip()).isFile()) {
      throw new IllegalArgumentException(
          "the secret is the name of a file: use the setting that takes a file");
    }
    return new SharedSecrets(text.getBytes(StandardCharsets.UTF_8), "the value");
  }

  /** Returns the secrets in the order of the file, each once; ASCII, whatever its encoding. */
  public List<byte[]> all() {
    return secrets.stream().map(each -> each.getBytes(StandardCharsets.US_ASCII)).toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SharedSecrets that && secrets.equals(that.secrets);
  }

  @Override
  public int hashCode() {
    return secrets.size(); // toString shows it
  }
}
