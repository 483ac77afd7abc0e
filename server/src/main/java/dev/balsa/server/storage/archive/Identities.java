package dev.balsa.server.storage.archive;

import dev.balsa.client.pem.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The private keys that decrypt what was encrypted to {@link Recipients}; needed only for a
 * restore.
 */
public final class Identities {

  /** For unencrypted files. */
  public static final Identities NONE = new Identities(List.of());

  /** The prefix of all private keys of age, including unsupported types. */
  static final String ANY_PREFIX = "AGE-SECRET-KEY-";

  private static final String PREFIX = ANY_PREFIX + "1";

  private final List<String> keys;

  private Identities(List<String> keys) {
    this.keys = keys;
  }

  /**
   * Reads a key file in the format of {@code age-keygen}.
   *
   * @throws IOException if it contains no key
   */
  public static Identities read(Path file) throws IOException {
    List<String> keys =
        TextFiles.read(file)
            .lines()
            .map(line -> line.strip().toUpperCase(Locale.ROOT))
            .filter(line -> line.startsWith(PREFIX))
            .toList();
    if (keys.isEmpty()) {
      throw new IOException(
          file
              + " contains no age private key ("
              + PREFIX
              + "…); keys made with age-keygen -pq are not supported yet");
    }
    return new Identities(keys);
  }

  /** Whether there are no keys. */
  public boolean isEmpty() {
    return keys.isEmpty();
  }

  /**
   * Returns a channel that decrypts the source.
   *
   * @throws IOException if none of the keys matches; the message says so
   */
  public ReadableByteChannel open(ReadableByteChannel source) throws IOException {
    if (keys.isEmpty()) {
      throw new IOException("it is encrypted: specify the private key with --identity FILE");
    }
    return AgeLibrary.decrypting(source, keys);
  }

  byte[] open(byte[] sealed) throws IOException {
    try (ReadableByteChannel plain = open(Channels.newChannel(new ByteArrayInputStream(sealed)))) {
      return Channels.newInputStream(plain).readAllBytes();
    }
  }
}
