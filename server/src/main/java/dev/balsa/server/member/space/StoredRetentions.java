package dev.balsa.server.member.space;

import dev.balsa.server.state.command.HealthProto.HealthReport.Retention;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The retentions of other voters in a member's directory, for those that do not return after a
 * power cut. A value is {@code MEMBER-NANOS-REVISIONS-STRICT} in hex; this is a format.
 */
final class StoredRetentions {

  private final MarkerFile marker;
  private List<Retention> stored;

  StoredRetentions(MarkerFile marker) {
    this.marker = marker;
    try {
      stored = marker.values().stream().map(StoredRetentions::parse).toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the voters' retentions: " + e.getMessage(), e);
    }
  }

  List<Retention> all() {
    return stored;
  }

  /** Blocks for a sync if they have changed. */
  void set(List<Retention> retentions) {
    if (retentions.equals(stored)) {
      return;
    }
    try {
      marker.set(retentions.stream().map(StoredRetentions::format).sorted().toList());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot record the voters' retentions: " + e.getMessage(), e);
    }
    stored = retentions;
  }

  private static String format(Retention each) {
    return "%x-%x-%x-%x"
        .formatted(
            each.getMember(), each.getNanos(), each.getRevisions(), each.getStrict() ? 1 : 0);
  }

  private static Retention parse(String value) {
    String[] parts = value.split("-", -1);
    return Retention.newBuilder()
        .setMember(Long.parseUnsignedLong(parts[0], 16))
        .setNanos(Long.parseUnsignedLong(parts[1], 16))
        .setRevisions(Long.parseUnsignedLong(parts[2], 16))
        .setStrict(parts[3].equals("1"))
        .build();
  }
}
