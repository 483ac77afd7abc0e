package dev.balsa.server.storage.archive;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file name of a backup, by which members recognize their backups: {@code
 * balsa-8e9e05c52164694d-20300102T030405Z-r42.db}. Sorted as text, the names of a member are in
 * chronological order.
 *
 * @param memberId the member that took the backup
 * @param at when it was started, by the wall clock
 * @param revision the revision of the key space in the backup
 * @param sealed whether it is encrypted, and so ends in {@code .db.age}
 */
public record BackupName(long memberId, Instant at, long revision, boolean sealed) {

  /** The suffix of an unfinished backup. */
  public static final String UNFINISHED = ".tmp";

  /** The format of times in file names. */
  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final Pattern PATTERN =
      Pattern.compile("balsa-([0-9a-f]{1,16})-(\\d{8}T\\d{6}Z)-r(\\d{1,19})\\.db(\\.age)?");

  /** Parses a file name; empty if it is not that of a backup. */
  public static Optional<BackupName> parse(String name) {
    Matcher parts = PATTERN.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new BackupName(
              Long.parseUnsignedLong(parts.group(1), 16),
              Instant.from(TIME.parse(parts.group(2))),
              Long.parseLong(parts.group(3)),
              parts.group(4) != null));
    } catch (DateTimeException | NumberFormatException ignored) {
      return Optional.empty();
    }
  }

  /** The file name. */
  public String text() {
    return "balsa-"
        + Long.toHexString(memberId)
        + "-"
        + TIME.format(at)
        + "-r"
        + revision
        + (sealed ? ".db.age" : ".db");
  }
}
