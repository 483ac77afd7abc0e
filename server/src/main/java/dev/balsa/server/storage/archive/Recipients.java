package dev.balsa.server.storage.archive;

import dev.balsa.client.pem.TextFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The public keys of age to which backups and the archived log are encrypted. Members have no
 * private keys, so they cannot read what they write.
 *
 * @param keys empty for no encryption
 */
public record Recipients(List<String> keys) {

  /** No encryption. */
  public static final Recipients NONE = new Recipients(List.of());

  private static final String PREFIX = "age1";
  private static final String POST_QUANTUM = "age1pq1";

  /** Number of characters of a key that are shown in messages: enough to find it. */
  private static final int SHOWN = 66;

  public Recipients {
    keys = List.copyOf(keys);
  }

  /**
   * Parses the setting: a comma-separated list of keys and of files with one key per line.
   *
   * @throws IOException if a key is invalid or a file cannot be read; with a message for the
   *     operator
   */
  public static Recipients parse(String setting) throws IOException {
    List<String> keys = new ArrayList<>();
    for (String part : setting.split(",", -1)) {
      String text = part.strip();
      if (text.toLowerCase(Locale.ROOT).startsWith(PREFIX)) {
        keys.add(checked(text, ""));
      } else if (!text.isEmpty()) {
        keys.addAll(read(Path.of(text)));
      }
    }
    return keys.isEmpty() ? NONE : new Recipients(keys);
  }

  private static List<String> read(Path file) throws IOException {
    List<String> keys = new ArrayList<>();
    for (String line : TextFiles.read(file).lines().toList()) {
      String text = line.strip();
      if (text.toUpperCase(Locale.ROOT).startsWith(Identities.ANY_PREFIX)) {
        throw new IOException(
            file
                + " contains a private key, which must not be stored on a member: specify the public"
                + " key (age1…) and remove the file");
      } else if (!text.isEmpty() && !text.startsWith("#")) {
        keys.add(checked(text, " in " + file));
      }
    }
    if (keys.isEmpty()) {
      throw new IOException(file + " contains no recipient");
    }
    return keys;
  }

  private static String checked(String key, String place) throws IOException {
    if (!AgeLibrary.isInstalled()) {
      throw new IOException(AgeLibrary.MISSING);
    }
    try {
      AgeLibrary.encrypting(Channels.newChannel(new ByteArrayOutputStream()), List.of(key));
      return key;
    } catch (IOException e) {
      String shown = key.length() <= SHOWN ? key : key.substring(0, SHOWN) + "…";
      throw new IOException(
          shown
              + place
              + (key.regionMatches(true, 0, POST_QUANTUM, 0, POST_QUANTUM.length())
                  ? " is a post-quantum age key, which is not supported yet: generate a key with"
                      + " age-keygen without -pq"
                  : " is not an age public key (age1 followed by 58 characters); age plugin keys, SSH"
                      + " keys and passphrases are not supported"),
          e);
    }
  }

  /** Whether encryption is off. */
  public boolean isEmpty() {
    return keys.isEmpty();
  }

  /**
   * Returns a channel that encrypts to the target. It must be closed, which also closes the target.
   */
  public WritableByteChannel seal(WritableByteChannel target) throws IOException {
    return AgeLibrary.encrypting(target, keys);
  }

  /** Encrypts data in memory. */
  byte[] seal(byte[] plain) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (WritableByteChannel sealed = seal(Channels.newChannel(bytes))) {
      ByteBuffer rest = ByteBuffer.wrap(plain);
      while (rest.hasRemaining()) {
        sealed.write(rest);
      }
    }
    return bytes.toByteArray();
  }
}
