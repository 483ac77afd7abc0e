package dev.balsa.server.api.top;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.management.ThreadMXBean;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.api.audit.JsonLine;
import dev.balsa.server.api.audit.KeyFilter;
import dev.balsa.server.api.audit.RequestDescriber;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.state.auth.Credentials;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The names with the highest cost are found among any number of names, with bounded effort. */
class UsageMeterTest {

  private static final long SECOND = 1_000_000_000L;

  @AutoClose private final DirectReplica replica = new DirectReplica();
  private long nanos = SECOND;
  private final UsageMeter meter = new UsageMeter(replica.authority(), () -> nanos);

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  /** Whether the request was sampled. */
  private boolean ask(String method, byte[] request, String host, long workNanos) {
    UsageSample sample = meter.sample(method, request, nanos);
    if (sample == null) {
      return false;
    }
    long since = sample.startWork();
    sample.ended(Credentials.NONE, new InetSocketAddress(host, 1));
    nanos += workNanos;
    sample.stopWork(since);
    return true;
  }

  @Test
  void findsHeavyHittersAmongAMillionNames() {
    Random random = new Random(7);
    HeavyHitters hitters = new HeavyHitters(100);
    Map<Object, Long> all = new HashMap<>();
    for (int i = 0; i < 200_000; i++) {
      // A few names are frequent; a million others occur once or never.
      int name = random.nextInt(3) == 0 ? random.nextInt(20) : 100 + random.nextInt(1_000_000);
      hitters.add(name, 1, 0, 0);
      all.merge(name, 1L, Long::sum);
    }
    Map<Object, Long> found = new HashMap<>();
    hitters.entries().forEach(entry -> found.put(entry.name, entry.usage.requests));
    assertEquals(100, found.size());
    for (int name = 0; name < 20; name++) {
      long real = all.get(name);
      assertTrue(found.get(name) <= real && found.get(name) > 0.9 * real, "name " + name);
    }
  }

  @Test
  void samplesAndExtrapolatesUnderLoad() {
    int looked = 0;
    for (int i = 0; i < 1_000_000; i++) {
      nanos += 10_000; // 100,000 requests per second
      String key = i % 4 == 0 ? "app/hot" : "app/" + i;
      looked += ask("Put", put(key).toByteArray(), i % 2 == 0 ? "10.0.0.1" : "10.0.0.2", 0) ? 1 : 0;
    }
    assertTrue(looked < 20_000, "looked at " + looked);
    UsageReport report = meter.report();
    assertEquals(100_000, report.total().requests(), 5_000);
    var keys = UsageReport.top(report.keys(), UsageReport.Order.REQUESTS, 1);
    assertEquals("app/hot", keys.get(0).name().toStringUtf8());
    assertEquals(25_000, keys.get(0).requests(), 5_000);
    var prefixes = report.topPrefixes(UsageReport.Order.REQUESTS, 9);
    assertEquals("app/", prefixes.get(0).name().toStringUtf8());
    assertEquals(2, report.clients().size());
  }

  /** The requests to an embedded member run on the threads of the application. */
  @Test
  void manyThreadsTakeNoMoreSamplesThanOne() throws Exception {
    List<ExecutorService> threads =
        Stream.generate(Executors::newSingleThreadExecutor).limit(8).toList();
    byte[] put = put("app/a").toByteArray();
    int sampled = 0;
    try {
      for (int i = 0; i < 8_000; i++) {
        nanos += 500_000; // 2,000 requests per second, 250 on each thread
        sampled += threads.get(i % 8).submit(() -> ask("Put", put, "10.0.0.1", 0)).get() ? 1 : 0;
      }
    } finally {
      threads.forEach(ExecutorService::shutdown);
    }
    assertTrue(sampled < 4_000, "sampled " + sampled);
    assertEquals(2_000, meter.report().total().requests(), 100);
  }

  @Test
  void longTransactionsAreSampledLessOftenBecauseTheyAreParsed() {
    RequestOp op = RequestOp.newBuilder().setRequestPut(put("app/a")).build();
    byte[] txn =
        TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(128, op)).build().toByteArray();
    int sampled = 0;
    for (int i = 0; i < 20_000; i++) {
      nanos += 500_000; // 2,000 requests per second
      sampled += ask("Txn", txn, "10.0.0.1", 0) ? 1 : 0;
    }
    assertTrue(sampled < 1_000, "sampled " + sampled);
    assertEquals(2_000, meter.report().total().requests(), 100);
  }

  @Test
  void fewRequestsAreAllCountedAndForgottenAfterSeconds() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : List.of("a/b/1", "a/b/2")) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(key)));
    }
    DeleteRangeRequest all =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("c/"))
            .setRangeEnd(ByteString.copyFromUtf8("c0"))
            .build();
    assertTrue(ask("Txn", txn.build().toByteArray(), "10.0.0.1", SECOND / 10));
    assertTrue(ask("DeleteRange", all.toByteArray(), "10.0.0.1", SECOND / 2));
    nanos += SECOND / 100;
    UsageReport report = meter.report();
    assertEquals(2, report.total().requests() * report.seconds(), 0.01);
    assertEquals(0.6, report.total().cpu() * report.seconds(), 0.01);
    assertEquals(
        List.of("c/", "a/b/"),
        report.topPrefixes(UsageReport.Order.CPU, 9).stream()
            .map(row -> row.name().toStringUtf8())
            .toList());
    assertEquals(2, report.keys().size());
    nanos += 20 * SECOND;
    assertEquals(0, meter.report().total().requests());
  }

  @Test
  void theLineOfADeeplyNestedTransactionStaysShortButIsLoggedAsAWrite() {
    // Empty range operations of four bytes each, every one of which is logged with all its
    // branches.
    ByteString txn =
        ByteString.copyFrom(Collections.nCopies(50_000, message(2, message(1, ByteString.EMPTY))));
    for (int depth = 0; depth < 100; depth++) {
      txn = message(2, message(4, txn));
    }
    JsonLine line = new JsonLine();
    RequestDescriber describer = new RequestDescriber(line, KeyFilter.of(List.of("app/")));
    describer.describe("Txn", txn.toByteArray());
    assertTrue(
        line.length() > 3 << 20 && line.length() < 4 << 20,
        "a line of " + line.length() + " bytes");
    assertTrue(describer.writes() && describer.matches(), "what is left out may write to any key");
  }

  @Test
  void aLongBinaryKeyIsMeasuredWithoutBeingEscaped() {
    byte[] request = put("\0".repeat(1_000_000)).toByteArray();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    assertTrue(ask("Put", request, "10.0.0.1", 0));
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;

    assertTrue(allocated < 10L * request.length, allocated + " bytes");
  }

  /** A message with one field. */
  private static ByteString message(int number, ByteString content) {
    UnknownFieldSet.Field field =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build();
    return UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
  }
}
