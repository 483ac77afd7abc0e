package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a map's {@code getAll} waits for. */
@BalsaTest(shared = true)
class GetAllTest {

  private static Map<String, Integer> fill(BalsaClient client, int count) {
    Map<String, Integer> records = new LinkedHashMap<>();
    IntStream.range(0, count).forEach(i -> records.put("id" + i, i));
    Stock.of(client).putAll(records).await();
    return records;
  }

  @Test
  void aThousandRecordsTakeTwoRoundTrips(EmbeddedBalsa balsa) throws InterruptedException {
    Map<String, Integer> records = fill(balsa.client(), 1_000);
    RequestTap tap = new RequestTap();
    try (BalsaClient client = balsa.clientBuilder().interceptors(tap).build()) {
      var first = tap.delayNextTransactionResponse();
      Reply<Map<String, Integer>> all = Stock.of(client).getAll(records.keySet());
      Runnable endFirst = first.take();
      var second = tap.delayNextTransactionResponse();
      Stock.of(balsa.client()).put("id999", -1).await();
      endFirst.run();
      Runnable endSecond = second.take();
      List<String> sent = new ArrayList<>();
      Eventually.until(
          "all transactions",
          () -> {
            sent.addAll(tap.drain());
            return sent.stream().filter("Txn"::equals).count() >= 8;
          });
      endSecond.run();
      assertEquals(List.copyOf(records.entrySet()), List.copyOf(all.await().entrySet()));
    }
  }

  @Test
  void aCompactionBetweenItsTransactionsMakesItStartAgain(EmbeddedBalsa balsa)
      throws InterruptedException {
    Map<String, Integer> records = fill(balsa.client(), 500);
    RequestTap tap = new RequestTap();
    try (BalsaClient client = balsa.clientBuilder().interceptors(tap).build()) {
      var first = tap.delayNextTransactionResponse();
      Reply<Map<String, Integer>> all = Stock.of(client).getAll(records.keySet());
      Runnable endFirst = first.take();
      records.put("id0", -1);
      balsa.client().kv().compact(Stock.of(balsa.client()).put("id0", -1).await()).await();
      endFirst.run();
      assertEquals(records, all.await());
    }
  }

  @Test
  void itKeepsToALowerLimitOfOperations() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().flag("max-txn-ops", "10").start()) {
      Map<String, Integer> records = fill(balsa.client(), 300);
      assertEquals(records, Stock.of(balsa.client()).getAll(records.keySet()).await());
    }
  }

  @Test
  void anEmbeddedMemberAnswersAFewRecordsOnTheCallingThread() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      Set<String> ids = fill(balsa.client(), 10).keySet();
      SharedMap<Integer> stock = Stock.of(balsa.client());
      Eventually.until(
          "ten replies in a row that are complete at once",
          () -> IntStream.range(0, 10).allMatch(_ -> stock.getAll(ids).isDone()));
    }
  }
}
