package dev.balsa.programs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** What a bad disk does to a file of a running or stopped member. */
public enum FileDamage {
  FLIPPED_BYTE,
  TRUNCATION,
  DELETION;

  private static final int BLOCK_BYTES = 1 << 16;

  /** Damages a file in the middle of its content, which preallocated zeros are no part of. */
  public void inflict(Path path) throws IOException {
    if (this == DELETION) {
      Files.delete(path);
      return;
    }
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      long middle = contentBytes(file) / 2;
      if (this == TRUNCATION) {
        file.setLength(middle);
      } else {
        file.seek(middle);
        int octet = file.read();
        file.seek(middle);
        file.write(octet ^ 0x55);
      }
    }
  }

  /** The bytes before the first block of zeros, without those at their end. */
  private static long contentBytes(RandomAccessFile file) throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    long content = 0;
    for (long at = 0; at < file.length() && at - content < BLOCK_BYTES; at += BLOCK_BYTES) {
      int count = file.read(block);
      for (int i = 0; i < count; i++) {
        content = block[i] == 0 ? content : at + i + 1;
      }
    }
    return content;
  }

  /** The largest file with this suffix in the log or the store of a data directory. */
  public static Path largest(Path dataDir, String suffix) throws IOException {
    Path directory = suffix.equals(".wal") ? dataDir.resolve("member/wal") : store(dataDir);
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.toString().endsWith(suffix))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow(() -> new IOException("no " + suffix + " file in " + directory));
    }
  }

  /** The store in a data directory; one that came as a snapshot has a suffix until a restart. */
  public static Path store(Path dataDir) throws IOException {
    try (Stream<Path> entries = Files.list(dataDir.resolve("member"))) {
      return entries
          .filter(each -> each.getFileName().toString().startsWith("store"))
          .max(Comparator.naturalOrder())
          .orElseThrow(() -> new IOException("no store in " + dataDir));
    }
  }

  /** Deletes the record of earlier rebuilds, as if a day had passed since. */
  public static void forgetRebuilds(Path dataDir) throws IOException {
    try (Stream<Path> files = Files.list(dataDir)) {
      for (Path file : files.filter(each -> each.toString().contains(".rebuilt-")).toList()) {
        Files.delete(file);
      }
    }
  }
}
