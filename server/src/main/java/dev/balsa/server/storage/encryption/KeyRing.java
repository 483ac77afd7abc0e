package dev.balsa.server.storage.encryption;

import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.DamagedBlockException;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The wrapped data keys of a member, as stored in the file {@code encryption-keys}, once in the
 * member's directory and once in that of the log:
 *
 * <pre>
 *   Balsa has encrypted the files in this directory. Without this file they cannot be read.
 *   format 1
 *   generation 3
 *   current 5c2f1a
 *   plain-text accepted
 *   key 5c2f1a file:90d5f1c87ab1e3f2 base64 of the wrapped key
 *   key 0a91be file:90d5f1c87ab1e3f2 ...
 *   check base64 of an HMAC over the lines before, with a key derived from the first data key
 *   crc 1a2b3c4d
 * </pre>
 *
 * @param generation increases with each change, so that the newer of two files is known
 * @param current the id of the key for new data; 0 while encryption is being disabled
 * @param plainText whether there may be data that is not encrypted
 * @param keys the newest first
 * @param check authenticates everything else
 */
record KeyRing(long generation, int current, boolean plainText, List<Wrapped> keys, byte[] check) {

  static final String NAME = DirectoryEntry.ENCRYPTION_KEYS.label();
  private static final String TEMP_NAME = NAME + ".new";

  private static final int MAX_BYTES = 10 << 20;
  private static final String TITLE =
      "Balsa has encrypted the files in this directory. Without this file they cannot be read.\n";
  private static final String FORMAT = "format 1\n";
  private static final Pattern KEY =
      Pattern.compile("key ([0-9a-f]{6}) ((?:file|command):[0-9a-f]{16}) ([A-Za-z0-9+/=]+)");
  private static final Pattern TEXT =
      Pattern.compile(
          Pattern.quote(TITLE + FORMAT)
              + "generation ([0-9]{1,18})\ncurrent ([0-9a-f]{6})\nplain-text (accepted|refused)\n"
              + "((?:key [^\n]+\n)+)check ([A-Za-z0-9+/=]+)\ncrc ([0-9a-f]{8})\n");

  /**
   * A data key.
   *
   * @param id from 1 to 0xffffff
   * @param wrappedBy the id of the operator's key
   */
  record Wrapped(int id, String wrappedBy, byte[] key) {

    String name() {
      return nameOf(id);
    }
  }

  static String nameOf(int keyId) {
    return "%06x".formatted(keyId);
  }

  /** The lines that {@link #check} authenticates. */
  byte[] checked() {
    StringBuilder text = new StringBuilder(TITLE).append(FORMAT);
    text.append("generation ").append(generation).append('\n');
    text.append("current ").append(nameOf(current)).append('\n');
    text.append("plain-text ").append(plainText ? "accepted" : "refused").append('\n');
    for (Wrapped key : keys) {
      text.append("key ").append(key.name()).append(' ').append(key.wrappedBy()).append(' ');
      text.append(Base64.getEncoder().encodeToString(key.key())).append('\n');
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  KeyRing withCheck(byte[] value) {
    return new KeyRing(generation, current, plainText, keys, value);
  }

  /** Writes the file; after a crash there is the old or the new one. */
  void write(Disk disk, Path directory) throws IOException {
    String text =
        new String(checked(), StandardCharsets.US_ASCII)
            + "check "
            + Base64.getEncoder().encodeToString(check)
            + "\n";
    byte[] bytes = (text + "crc " + crc(text) + "\n").getBytes(StandardCharsets.US_ASCII);
    Directories.replaceFile(disk, directory.resolve(NAME), directory.resolve(TEMP_NAME), bytes);
  }

  static void delete(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory.resolve(NAME))) {
      disk.delete(directory.resolve(NAME));
      disk.syncDirectory(directory);
    }
  }

  /**
   * Reads the newest ring in some directories; null if none has one.
   *
   * @throws KeyException if there are only damaged ones
   */
  static KeyRing read(Disk disk, List<Path> directories) throws IOException {
    KeyRing newest = null;
    KeyException damage = null;
    for (Path directory : directories) {
      Path path = directory.resolve(NAME);
      if (!disk.exists(path)) {
        continue;
      }
      KeyRing found = readIntact(disk, directory);
      if (found == null) {
        damage =
            new KeyException(
                path + " is damaged: restore it from a copy",
                new DataDamagedException("its data keys are damaged"));
      } else if (newest == null || newest.generation() < found.generation()) {
        newest = found;
      }
    }
    if (newest == null && damage != null) {
      throw damage;
    }
    return newest;
  }

  /** Reads the ring in a directory; null if there is none, or it is damaged. */
  static KeyRing readIntact(Disk disk, Path directory) throws IOException {
    Path path = directory.resolve(NAME);
    if (!disk.exists(path)) {
      return null;
    }
    try (DiskFile file = disk.open(path, Disk.Access.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(MAX_BYTES, file.sizeBytes()));
      file.read(bytes, 0);
      return parse(new String(bytes.array(), StandardCharsets.ISO_8859_1));
    } catch (DamagedBlockException unreadable) {
      return null;
    }
  }

  /** Whether everything is encrypted, and with one key. */
  boolean isSettled() {
    return keys.size() == 1 && !plainText;
  }

  /** Parses the text of the file; null if it is damaged. */
  static KeyRing parse(String text) {
    Matcher lines = TEXT.matcher(text);
    if (!lines.matches()
        || !crc(text.substring(0, lines.start(6) - "crc ".length())).equals(lines.group(6))) {
      return null;
    }
    List<Wrapped> keys = new ArrayList<>();
    for (String line : lines.group(4).lines().toList()) {
      Matcher key = KEY.matcher(line);
      if (!key.matches()) {
        return null;
      }
      byte[] wrapped = Base64.getDecoder().decode(key.group(3));
      keys.add(new Wrapped(Integer.parseInt(key.group(1), 16), key.group(2), wrapped));
    }
    return new KeyRing(
        Long.parseLong(lines.group(1)),
        Integer.parseInt(lines.group(2), 16),
        lines.group(3).equals("accepted"),
        List.copyOf(keys),
        Base64.getDecoder().decode(lines.group(5)));
  }

  private static String crc(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
    return "%08x".formatted(crc.getValue());
  }
}
