package dev.balsa.server.state.retry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.WriteId;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.state.retry.RetryCache.Verdict;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

/** The cache alone, against a set of all writes that were executed. */
class RetryCacheTest {
  private static final class Replica {
    final Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
    final RetryCache cache = new RetryCache(store);

    Replica() {
      store.beginBatch();
      cache.start(7);
    }

    WriteId id(long slot, long sequence) {
      WriteId ticket = cache.ticket(slot).orElseThrow();
      return new WriteId(ticket.epoch(), ticket.position(), slot, sequence);
    }

    Verdict attempt(WriteId id, int numbers) {
      Verdict verdict = cache.judge(id, "ada");
      if (verdict == Verdict.EXECUTE) {
        cache.record(id, "ada", 4, new long[numbers]);
      }
      return verdict;
    }

    void commit() {
      cache.save();
      store.commitBatch(store.appliedIndex() + 1, 1);
      store.beginBatch();
    }

    List<ByteString> stored() {
      commit();
      List<ByteString> records = new ArrayList<>();
      store.scanAux(
          Space.META,
          (key, value) -> !RetryCodec.ownsKey(key) || records.add(ByteString.copyFrom(value)));
      return records;
    }
  }

  @Property(tries = 10, shrinking = ShrinkingMode.OFF)
  void noWriteIsExecutedTwiceAndMembersAgreeWhereverTheirBatchesEndAndTheyRestart(
      @ForAll long seed) {
    Random random = new Random(seed);
    Replica steady = new Replica();
    Replica restarting = new Replica();
    List<WriteId> sent = new ArrayList<>();
    Set<WriteId> executed = new HashSet<>();
    Set<Verdict> verdicts = EnumSet.noneOf(Verdict.class);
    long second = 1_000_000;
    for (int step = 0; step < 1_000; step++) {
      sent.add(steady.id(random.nextInt(40), step));
      WriteId id = sent.get(step - random.nextInt(Math.min(step + 1, 1 << random.nextInt(9))));
      int numbers = random.nextInt(100) == 0 ? 300_000 : 2; // two of these overflow the cache
      Verdict verdict = steady.attempt(id, numbers);
      verdicts.add(verdict);
      assertEquals(verdict, restarting.attempt(id, numbers));
      if (verdict != Verdict.REFUSE) {
        assertEquals(verdict == Verdict.EXECUTE, executed.add(id), id::toString);
      }
      second += random.nextInt(50) - 20;
      steady.cache.advanceTo(second);
      restarting.cache.advanceTo(second);
      if (random.nextInt(30) == 0) {
        restarting.commit();
        restarting.cache.reload();
      }
    }
    assertEquals(steady.stored(), restarting.stored());
    assertEquals(EnumSet.allOf(Verdict.class), verdicts);
  }

  @Test
  void aMillionShortLivedClientsStopNoWriteAndLeaveNothingBehind() {
    Replica replica = new Replica();
    WriteId first = replica.id(-1, 0);
    for (int client = 0; client < 1_000_000; client++) {
      assertEquals(Verdict.EXECUTE, replica.attempt(replica.id(client, 1), 2));
      if (client % 10_000 == 0) { // a lasting client, which never renews its ticket
        WriteId next = new WriteId(first.epoch(), first.position(), -1, client);
        assertEquals(Verdict.EXECUTE, replica.attempt(next, 2));
      }
    }
    assertTrue(replica.stored().stream().mapToInt(ByteString::size).sum() < 512 << 10);
    for (long second = 1; second <= RetryCache.RETENTION_SECONDS + 1; second++) {
      replica.cache.advanceTo(second);
    }
    assertEquals(1, replica.stored().size(), "only the header");
  }

  @Test
  void aLeaderWithAWrongClockDoesNotEmptyTheCache() {
    Replica replica = new Replica();
    WriteId id = replica.id(1, 1);
    assertEquals(Verdict.EXECUTE, replica.attempt(id, 2));
    List.of(5_000L, 900_000L, 5_001L).forEach(replica.cache::advanceTo);
    assertEquals(Verdict.REPLAY, replica.attempt(id, 2));
  }

  @Test
  void anotherUserGetsNeitherTheResultNorTheSlot() {
    Replica replica = new Replica();
    WriteId id = replica.id(1, 1);
    assertEquals(Verdict.EXECUTE, replica.attempt(id, 2));
    assertEquals(Verdict.REFUSE, replica.cache.judge(id, "bob"));
    assertEquals(Verdict.REFUSE, replica.cache.judge(replica.id(1, 2), "bob"));
  }

  @Test
  void aPageThatIsEmptiedAndUsedAgainInOneBatchIsStored() {
    Replica replica = new Replica();
    assertEquals(Verdict.EXECUTE, replica.attempt(replica.id(1, 1), 600_000)); // evicts itself
    WriteId id = replica.id(2, 1);
    assertEquals(Verdict.EXECUTE, replica.attempt(id, 2));
    replica.commit();
    replica.cache.reload();
    assertEquals(Verdict.REPLAY, replica.attempt(id, 2));
  }

  @Test
  void aPageHoldsTheLongestNumbersAndAnyName() {
    String user = "€".repeat(100);
    WriteRecord longest = new WriteRecord(-1, -1, -1, -1, user, -1, new long[] {-1, -1});
    assertEquals(
        user, RetryCodec.decodePage(RetryCodec.encodePage(List.of(longest))).get(0).user());
  }

  @Property(tries = 200)
  void anyBytesAreAPageOrAreCalledDamaged(@ForAll byte[] bytes) {
    try {
      assertTrue(RetryCodec.decodePage(bytes).size() <= bytes.length);
    } catch (IllegalArgumentException e) {
      assertEquals("a page of the retry cache is damaged", e.getMessage());
    }
  }
}
