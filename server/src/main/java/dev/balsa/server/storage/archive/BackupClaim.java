package dev.balsa.server.storage.archive;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The file {@code BACKUP.founding-8f0c3a5e9b7d24}, whose name says which founding has taken a
 * backup. Member IDs cannot: servers with the same flags have the same ones. It is written before
 * the backup and deleted after it. The backup's own name stays one that earlier releases recognize.
 *
 * @param founding the ID of one founding of a cluster, which is random
 */
public record BackupClaim(BackupName backup, long founding) {

  /** Stands for the founding of files from earlier releases, and of a member that lacks the ID. */
  public static final long UNKNOWN = 0;

  private static final String SEPARATOR = ".founding-";
  private static final Pattern PATTERN =
      Pattern.compile("(.+)" + Pattern.quote(SEPARATOR) + "([0-9a-f]{1,16})");

  /** Parses a file name; empty if it is not that of a claim. */
  public static Optional<BackupClaim> parse(String name) {
    Matcher parts = PATTERN.matcher(name);
    return parts.matches()
        ? BackupName.parse(parts.group(1))
            .map(backup -> new BackupClaim(backup, Long.parseUnsignedLong(parts.group(2), 16)))
        : Optional.empty();
  }

  /** The claims among these file names. */
  public static List<BackupClaim> in(List<String> files) {
    return files.stream().flatMap(name -> parse(name).stream()).toList();
  }

  /** The founding of each claimed backup; {@link #UNKNOWN} if two foundings claim its name. */
  public static Map<BackupName, Long> foundings(List<String> files) {
    return in(files).stream()
        .collect(Collectors.toMap(BackupClaim::backup, BackupClaim::founding, (_, _) -> UNKNOWN));
  }

  /** The file name. */
  public String text() {
    return backup.text() + SEPARATOR + Long.toHexString(founding);
  }

  /**
   * Writes the file.
   *
   * @param writer the ID of this member; another one may write the same claim at the same time
   */
  public void write(BackupStore store, long writer) throws IOException {
    String temporary = "balsa-claim-%x-%x%s".formatted(founding, writer, BackupName.UNFINISHED);
    try (BackupStore.Upload upload = store.create(text(), temporary)) {
      upload.out().write("%x\n".formatted(founding).getBytes(StandardCharsets.US_ASCII));
      upload.commit();
    }
  }
}
