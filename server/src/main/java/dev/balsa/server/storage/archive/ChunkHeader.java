package dev.balsa.server.storage.archive;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The header of a chunk, which can be read without its entries and without a private key.
 *
 * @param origin the origin of the log
 * @param firstIndex of the first entry
 * @param lastIndex of the last one; one less than the first if there is none
 * @param marks when entries had been applied, in log order
 * @param link an entry by which a member recognizes the lineage as its own log; null if there was
 *     no suitable entry yet
 * @param based whether the lineage has a backup from which it can be replayed
 * @param backups the backups that this chunk mentions first
 * @param sealed whether the entries are encrypted
 */
public record ChunkHeader(
    Origin origin,
    long firstIndex,
    long lastIndex,
    List<Mark> marks,
    Link link,
    boolean based,
    List<Backup> backups,
    boolean sealed) {

  /**
   * The origin of a log, and the rules by which it is applied.
   *
   * @param founding see {@link BackupClaim}; unknown in the chunks of earlier releases
   * @param etcdRelease the release of the etcd member that started the log; empty if it was a Balsa
   *     member
   * @param minLeaseSeconds the minimum TTL of leases
   * @param continues other lineages, each with the index up to which it is known to be this log
   */
  public record Origin(
      long clusterId,
      long founding,
      long memberId,
      String etcdRelease,
      long minLeaseSeconds,
      Map<Long, Long> continues) {

    public Origin {
      continues = Collections.unmodifiableMap(new TreeMap<>(continues));
    }

    /** The origin of a log that continues no other lineage. */
    public Origin(
        long clusterId, long founding, long memberId, String etcdRelease, long minLeaseSeconds) {
      this(clusterId, founding, memberId, etcdRelease, minLeaseSeconds, Map.of());
    }
  }

  /** A time at which all entries up to an index had been applied. */
  public record Mark(long index, long wallMillis) {}

  /**
   * Identifies an entry that no other log has: the last one with a request, because requests have
   * unique IDs.
   *
   * @param crc CRC-32C of its data
   */
  public record Link(long index, long term, int crc) {}

  /**
   * A backup from which the lineage can be replayed.
   *
   * @param name of the file
   * @param index of the last entry that is in it
   * @param term of that entry
   * @param sha256 of the file, in hexadecimal digits, if it is encrypted, so that its content
   *     cannot be checked; else empty
   */
  public record Backup(String name, long index, long term, String sha256) {}

  public ChunkHeader {
    marks = List.copyOf(marks);
    backups = List.copyOf(backups);
  }

  /** The number of entries. */
  public long entries() {
    return lastIndex - firstIndex + 1;
  }

  byte[] encode() {
    JsonObject json = new JsonObject();
    json.addProperty("cluster", Long.toHexString(origin.clusterId()));
    if (origin.founding() != BackupClaim.UNKNOWN) {
      json.addProperty("founding", Long.toHexString(origin.founding()));
    }
    json.addProperty("member", Long.toHexString(origin.memberId()));
    if (!origin.etcdRelease().isEmpty()) {
      json.addProperty("etcd", origin.etcdRelease());
    }
    json.addProperty("minLease", origin.minLeaseSeconds());
    if (!origin.continues().isEmpty()) {
      JsonObject lines = new JsonObject();
      origin.continues().forEach((line, index) -> lines.addProperty(Long.toHexString(line), index));
      json.add("continues", lines);
    }
    json.addProperty("first", firstIndex);
    json.addProperty("last", lastIndex);
    JsonArray times = new JsonArray();
    for (Mark mark : marks) {
      times.add(mark.index());
      times.add(mark.wallMillis());
    }
    json.add("times", times);
    if (link != null) {
      json.add("link", array(link.index(), link.term(), link.crc()));
    }
    json.addProperty("based", based);
    JsonArray names = new JsonArray();
    for (Backup backup : backups) {
      JsonArray each = array(backup.index(), backup.term());
      each.add(backup.name());
      each.add(backup.sha256());
      names.add(each);
    }
    json.add("backups", names);
    json.addProperty("sealed", sealed);
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static JsonArray array(long... numbers) {
    JsonArray array = new JsonArray();
    for (long number : numbers) {
      array.add(number);
    }
    return array;
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the data is malformed
   */
  static ChunkHeader decode(byte[] bytes) {
    try {
      JsonObject json =
          JsonParser.parseString(new String(bytes, StandardCharsets.UTF_8)).getAsJsonObject();
      Origin origin =
          new Origin(
              Long.parseUnsignedLong(json.get("cluster").getAsString(), 16),
              json.has("founding")
                  ? Long.parseUnsignedLong(json.get("founding").getAsString(), 16)
                  : BackupClaim.UNKNOWN,
              Long.parseUnsignedLong(json.get("member").getAsString(), 16),
              json.has("etcd") ? json.get("etcd").getAsString() : "",
              json.get("minLease").getAsLong(),
              continues(json.get("continues")));
      List<Mark> marks = new ArrayList<>();
      JsonArray times = json.getAsJsonArray("times");
      for (int i = 0; i + 1 < times.size(); i += 2) {
        marks.add(new Mark(times.get(i).getAsLong(), times.get(i + 1).getAsLong()));
      }
      List<Backup> backups = new ArrayList<>();
      for (JsonElement each : json.getAsJsonArray("backups")) {
        JsonArray parts = each.getAsJsonArray();
        backups.add(
            new Backup(
                parts.get(2).getAsString(),
                parts.get(0).getAsLong(),
                parts.get(1).getAsLong(),
                parts.size() > 3 ? parts.get(3).getAsString() : ""));
      }
      return new ChunkHeader(
          origin,
          json.get("first").getAsLong(),
          json.get("last").getAsLong(),
          marks,
          link(json.getAsJsonArray("link")),
          json.get("based").getAsBoolean(),
          backups,
          json.get("sealed").getAsBoolean());
    } catch (JsonParseException
        | IllegalStateException
        | IndexOutOfBoundsException
        | NullPointerException
        | UnsupportedOperationException e) {
      throw new IllegalArgumentException("failed to decode chunk header", e);
    }
  }

  private static Map<Long, Long> continues(JsonElement lines) {
    Map<Long, Long> continues = new TreeMap<>();
    if (lines != null) {
      for (var each : lines.getAsJsonObject().entrySet()) {
        continues.put(Long.parseUnsignedLong(each.getKey(), 16), each.getValue().getAsLong());
      }
    }
    return continues;
  }

  private static Link link(JsonArray parts) {
    return parts == null
        ? null
        : new Link(parts.get(0).getAsLong(), parts.get(1).getAsLong(), parts.get(2).getAsInt());
  }
}
