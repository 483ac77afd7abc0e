package dev.balsa.tools.mirror;

import dev.balsa.client.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * The progress of a mirror; the package documentation has examples. No two positions of a mirror
 * are equal.
 *
 * @param clusterId the source
 * @param revision of the copy, or the last fully mirrored one
 * @param done number of changes beyond that; while copying, transactions since the key
 * @param copied while copying, the last copied key; empty for none
 */
record MirrorPosition(Phase phase, long clusterId, long revision, long done, Bytes copied) {

  enum Phase {
    COPY,
    FOLLOW
  }

  static MirrorPosition copying(long clusterId, long revision, Bytes copied) {
    return new MirrorPosition(Phase.COPY, clusterId, revision, 0, copied);
  }

  static MirrorPosition following(long clusterId, long revision, long done) {
    return new MirrorPosition(Phase.FOLLOW, clusterId, revision, done, Bytes.EMPTY);
  }

  MirrorPosition onceMore() {
    return new MirrorPosition(phase, clusterId, revision, done + 1, copied);
  }

  Bytes text() {
    return Bytes.of(
        phase.name().toLowerCase(Locale.ROOT)
            + " "
            + Long.toHexString(clusterId)
            + " "
            + revision
            + " "
            + done
            + " "
            + HexFormat.of().formatHex(copied.toByteArray()));
  }

  /**
   * Parses a stored position.
   *
   * @throws MirrorException if it is invalid
   */
  static MirrorPosition parse(String text) {
    List<String> words = List.of(text.split(" ", -1));
    try {
      return new MirrorPosition(
          Phase.valueOf(words.get(0).toUpperCase(Locale.ROOT)),
          Long.parseUnsignedLong(words.get(1), 16),
          Long.parseLong(words.get(2)),
          Long.parseLong(words.get(3)),
          Bytes.of(HexFormat.of().parseHex(words.get(4))));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new MirrorException("invalid mirror position at the destination: " + text);
    }
  }
}
