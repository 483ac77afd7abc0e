package dev.balsa.server.storage.restore;

import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The file {@code balsa-CLUSTER.restored} beside the backups, which says what an automatically
 * restored cluster descends from. Each line has a word and its values.
 *
 * @param memberId the member that restored it
 * @param firstRevision the revision with which it began
 * @param joinList its {@code --balsa-join}
 * @param sourceUrls the peer URLs of the cluster whose backup it restored
 * @param ancestors the clusters that it replaced, as far as they reached then
 * @param foundings of those clusters; earlier releases record none
 * @param stateId the {@link RestorableState#id} of what was restored; 0 for earlier releases
 */
public record RestoreRecord(
    long clusterId,
    long memberId,
    long firstRevision,
    String joinList,
    List<String> sourceUrls,
    List<Ancestor> ancestors,
    List<Long> foundings,
    long stateId) {
  private static final String SUFFIX = ".restored";

  /** See {@link ClusterSpan}. */
  public record Ancestor(long clusterId, long memberId, long index, long revision) {}

  /** The record of a restore by the member with this join list. */
  public static RestoreRecord of(
      RestorableState state, RestorableState.Restored restored, String joinList) {
    RestoreConfig.Membership membership = restored.result().membership();
    return new RestoreRecord(
        membership.clusterId(),
        membership.self().id(),
        restored.result().revision(),
        joinList,
        restored.sourceUrls(),
        restored.ancestors(),
        state.foundings(),
        state.id());
  }

  /**
   * Reads all records.
   *
   * @throws IOException if one is damaged
   */
  public static List<RestoreRecord> readAll(BackupStore store) throws IOException {
    List<RestoreRecord> records = new ArrayList<>();
    for (String name : store.list()) {
      if (name.startsWith("balsa-") && name.endsWith(SUFFIX)) {
        try (InputStream in = store.open(name)) {
          records.add(parse(new String(in.readAllBytes(), StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
          throw new IOException(name + " is damaged; delete it", e);
        }
      }
    }
    return records;
  }

  /**
   * Parses the content of a file; unknown lines are left to later releases.
   *
   * @throws IllegalArgumentException if it is incomplete or malformed
   */
  static RestoreRecord parse(String text) {
    List<String> self = values(text, "cluster");
    if (self.size() != 1 || !text.endsWith("\nend\n")) {
      throw new IllegalArgumentException("incomplete record");
    }
    List<Ancestor> ancestors = new ArrayList<>();
    for (String line : values(text, "replaces")) {
      long[] each = numbers(line, 4);
      ancestors.add(new Ancestor(each[0], each[1], each[2], each[3]));
    }
    long[] ids = numbers(self.get(0), 3);
    String joinList = String.join(",", values(text, "join"));
    List<Long> foundings =
        values(text, "replaces-founding").stream().map(line -> numbers(line, 1)[0]).toList();
    long stateId =
        values(text, "state").stream().mapToLong(line -> numbers(line, 1)[0]).findFirst().orElse(0);
    return new RestoreRecord(
        ids[0], ids[1], ids[2], joinList, values(text, "source"), ancestors, foundings, stateId);
  }

  private static List<String> values(String text, String word) {
    return text.lines()
        .filter(line -> line.startsWith(word + " "))
        .map(line -> line.substring(word.length() + 1))
        .toList();
  }

  /** Two hexadecimal IDs, then decimal numbers. */
  private static long[] numbers(String line, int count) {
    String[] words = line.split(" ", -1);
    if (words.length != count) {
      throw new IllegalArgumentException("malformed line: " + line);
    }
    long[] numbers = new long[count];
    for (int i = 0; i < count; i++) {
      numbers[i] = Long.parseUnsignedLong(words[i], i < 2 ? 16 : 10);
    }
    return numbers;
  }

  String text() {
    List<String> lines = new ArrayList<>();
    lines.add("cluster %x %x %s".formatted(clusterId, memberId, firstRevision));
    lines.add("join " + joinList);
    lines.add("state " + Long.toHexString(stateId));
    sourceUrls.forEach(url -> lines.add("source " + url));
    for (Ancestor each : ancestors) {
      lines.add(
          "replaces %x %x %s %s"
              .formatted(each.clusterId(), each.memberId(), each.index(), each.revision()));
    }
    foundings.forEach(each -> lines.add("replaces-founding " + Long.toHexString(each)));
    return String.join("\n", lines) + "\nend\n";
  }

  public String fileName() {
    return "balsa-" + Long.toHexString(clusterId) + SUFFIX;
  }

  /** Writes the file beside the backups. */
  public void write(BackupStore store) throws IOException {
    String name = fileName();
    try (BackupStore.Upload upload = store.create(name, name + BackupName.UNFINISHED)) {
      upload.out().write(text().getBytes(StandardCharsets.UTF_8));
      upload.commit();
    }
  }

  /** What this record says about a cluster; empty if it does not descend from it. */
  List<Ancestor> about(ClusterSpan cluster) {
    if (cluster.founding() != BackupClaim.UNKNOWN && !foundings.contains(cluster.founding())) {
      return List.of();
    }
    return ancestors.stream()
        .filter(each -> cluster.is(each.clusterId(), each.memberId()))
        .toList();
  }
}
