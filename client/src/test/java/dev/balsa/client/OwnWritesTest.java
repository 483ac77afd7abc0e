package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.DeleteRangeResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A cache learns of the client's writes under its prefix, and of no others. */
class OwnWritesTest {

  private static final List<String> PREFIXES = List.of("", "a", "a/", "a/b/", "a/c/", "ab", "b/");

  private final OwnWrites writes = new OwnWrites(Bytes.EMPTY);

  OwnWritesTest() {
    PREFIXES.forEach(each -> writes.add(Bytes.of(each)));
  }

  private List<String> prefixesAt(long revision) {
    return PREFIXES.stream()
        .filter(it -> writes.last(Bytes.of(it), 0).revision() == revision)
        .toList();
  }

  @Test
  void aWriteReachesEveryPrefixOfItsKey() {
    long revision = 0;
    for (String key : List.of("a", "a/", "a/b/1", "a/bb", "a/d", "aa", "abc", "b", "c", "0")) {
      writes.found(Bytes.of(key), 0, ++revision);
      assertEquals(PREFIXES.stream().filter(key::startsWith).toList(), prefixesAt(revision));
    }
  }

  @Test
  void clearingAlsoReachesThePrefixesInside() {
    var response = DeleteRangeResponse.newBuilder().setDeleted(1);
    response.getHeaderBuilder().setRevision(7);
    writes.answered(Delete.prefix("a/").request(), response.build(), 0);
    assertEquals(
        List.of("", "a", "a/"),
        prefixesAt(7).stream().filter(it -> writes.last(Bytes.of(it), 0).changedPrefix()).toList());
    assertEquals(List.of("", "a", "a/", "a/b/", "a/c/"), prefixesAt(7));
  }

  @Test
  void aPrefixStaysUntilItsLastCacheEndsAndForgetsWritesBeforeARestore() {
    Bytes prefix = Bytes.of("b/");
    writes.add(prefix);
    writes.remove(prefix);
    writes.found(prefix, 0, 7);
    assertEquals(7, writes.last(prefix, 0).revision());
    assertEquals(0, writes.last(prefix, 1).revision());
    writes.remove(prefix);
    assertEquals(0, writes.last(prefix, 0).revision());
  }
}
