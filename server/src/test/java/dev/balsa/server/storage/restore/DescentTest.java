package dev.balsa.server.storage.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The automatic restore takes the cluster that replaced all others, or none. */
class DescentTest {
  private static final long HOUR = 3_600_000;
  private static final long BUMP = 1_000_000_000;
  private static final List<String> HOME = List.of("http://home:2380");

  private static ClusterSpan cluster(long id, long index, long revision, long end) {
    return new ClusterSpan(id, id + 200, Set.of(id + 100), index, revision, end * HOUR);
  }

  private static RestoreRecord restore(long id, String joinList, List<ClusterSpan> replaced) {
    return new RestoreRecord(
        id,
        id + 100,
        id * BUMP,
        joinList,
        HOME,
        replaced.stream()
            .map(c -> new RestoreRecord.Ancestor(c.id(), c.anyMember(), c.index(), c.revision()))
            .toList(),
        replaced.stream().map(ClusterSpan::founding).toList(),
        0);
  }

  private static Descent at(List<ClusterSpan> clusters, RestoreRecord... records) {
    return new Descent(clusters, List.of(records), "home", HOME);
  }

  @Test
  void theLastRestoreWinsWhateverTheClocksSaid() throws IOException {
    for (long seed = 1; seed <= 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<ClusterSpan> clusters = new ArrayList<>();
      List<RestoreRecord> records = new ArrayList<>();
      int count = random.nextInt(2, 6);
      for (long id = 1; id <= count; id++) {
        records.add(RestoreRecord.parse(restore(id, "home", clusters).text()));

        clusters.add(cluster(id, random.nextLong(1, 1_000), id * BUMP, random.nextLong(100)));
      }
      clusters.remove(random.nextInt(count - 1)); // the operator has deleted its files

      Descent descent = new Descent(clusters, records, "home", HOME);

      assertEquals(count, descent.last().id(), "seed " + seed);
    }
  }

  @Test
  void anOriginalThatWentOnAfterTheRestoreIsADoubt() {
    RestoreRecord record = restore(2, "home", List.of(cluster(1, 50, 10, 1)));
    List<ClusterSpan> clusters = List.of(cluster(1, 51, 10, 3), cluster(2, 9, BUMP, 4));

    String reason = assertThrows(IOException.class, at(clusters, record)::last).getMessage();

    assertTrue(reason.contains("cluster 1 with the members [65]"), reason);
    assertTrue(reason.contains("cluster 2 with the members [66]"), reason);
  }

  @Test
  void aRestoreElsewhereIsADoubtOnlyAtTheOriginalsAddresses() throws IOException {
    ClusterSpan idle = cluster(1, 50, 10, 1);
    RestoreRecord record = restore(2, "elsewhere", List.of(idle));
    List<ClusterSpan> clusters = List.of(idle, cluster(2, 9, BUMP, 4));

    assertThrows(IOException.class, at(clusters, record)::last);
    assertEquals(
        2, new Descent(clusters, List.of(record), "third", List.of("http://third")).last().id());
  }

  @Test
  void withoutARecordNoClusterReplacesAnother() {
    assertThrows(
        IOException.class, at(List.of(cluster(1, 50, 10, 1), cluster(2, 9, BUMP, 4)))::last);
  }

  @Test
  void aRestoreDoesNotReplaceATwinOfItsOriginal() {
    RestoreRecord record = restore(2, "home", List.of(cluster(1, 50, 10, 1)));
    ClusterSpan twin = new ClusterSpan(1, 999, Set.of(101L), 20, 5, HOUR);

    assertThrows(IOException.class, at(List.of(twin, cluster(2, 9, BUMP, 4)), record)::last);
  }

  @Test
  void aRestoreThatLeftNoBackupStillCountsForTheRevisions() throws IOException {
    List<ClusterSpan> first = List.of(cluster(1, 50, 10, 1));
    Descent descent = at(first, restore(2, "home", first));

    assertEquals(1, descent.last().id());
    assertEquals(2 * BUMP, descent.highestFirstRevision());
  }

  @Test
  void aCutRecordIsRefusedAndAChangedOneIsParsedOrRefused() {
    String text = restore(2, "home", List.of(cluster(1, 50, 10, 1))).text();
    SplittableRandom random = new SplittableRandom(1);
    for (int at = 0; at < text.length(); at++) {
      String cut = text.substring(0, at);
      assertThrows(IllegalArgumentException.class, () -> RestoreRecord.parse(cut), cut);
      String changed = cut + (char) random.nextInt(128) + text.substring(at + 1);
      try {
        RestoreRecord parsed = RestoreRecord.parse(changed);
        assertEquals(parsed, RestoreRecord.parse(parsed.text()), changed);
      } catch (IllegalArgumentException refused) {
        assertTrue(refused.getMessage() != null, changed);
      }
    }
  }
}
