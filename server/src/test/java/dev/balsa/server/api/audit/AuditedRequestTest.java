package dev.balsa.server.api.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.balsa.api.PutRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Attributes;
import java.io.ByteArrayOutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a request in the audit log keeps until its line is written. */
class AuditedRequestTest {

  private static final AuditedRequest.Answer ANSWER = line -> line.revision(57, true);

  @AutoClose private final DirectReplica replica = new DirectReplica();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final List<Runnable> endOfTurn = new ArrayList<>();
  private final AuditedClient client = AuditedClient.of(Attributes.EMPTY, endOfTurn::add);

  private AuditLog open(boolean strict) {
    return new AuditLog(
        AuditFilter.WRITES, strict, SystemEnvironment.SYSTEM_CLOCK, Channels.newChannel(out));
  }

  private MethodAudit puts(AuditLog log) {
    return log.of("etcdserverpb.KV", "Put", replica.authority());
  }

  private static byte[] put(String key, int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .build()
        .toByteArray();
  }

  private AuditedRequest start(MethodAudit method, byte[] message) {
    return method.request(message, method.caller(Credentials.NONE), client);
  }

  private static void end(AuditedRequest request, AuditedRequest.Answer answer) {
    request.ended("OK", null, answer, System.nanoTime(), 1_000);
  }

  private List<JsonObject> lines() {
    return out.toString(StandardCharsets.UTF_8)
        .lines()
        .map(line -> JsonParser.parseString(line).getAsJsonObject())
        .toList();
  }

  /** Logs a put whose bytes are overwritten after its arrival. */
  private void logOverwritten(boolean strict, int valueBytes) {
    try (AuditLog log = open(strict)) {
      byte[] message = put("app/a", valueBytes);
      AuditedRequest request = start(puts(log), message);
      Arrays.fill(message, (byte) 0);
      assertTrue(request.reserve() && request.reserveOutcome());
      request.outcomeKnown(false);
      end(request, ANSWER);
      endOfTurn.forEach(Runnable::run);
    }
  }

  @Test
  void theValueOfALargeWriteIsNotKeptUntilItsLineIsWritten() {
    logOverwritten(false, 4_096);
    assertEquals("app/a", lines().get(0).get("key").getAsString());
  }

  @Test
  void aWaitingRequestKeepsLittleMoreThanItsOwnSize() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 100; i++) {
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFrom(new byte[1_000]));
    }
    byte[] message = txn.build().toByteArray();
    try (AuditLog log = open(true)) {
      AuditedRequest request =
          start(log.of("etcdserverpb.KV", "Txn", replica.authority()), message);
      assertEquals(message.length, request.fields().kept().length);
      assertTrue(request.reserve());
      end(request, ANSWER);
    }
    assertEquals(100, lines().get(0).getAsJsonArray("ops").size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"\u0001", "k", "€"})
  void aHugeKeyIsLoggedWithItsStartAndItsLength(String character) {
    String key = character.repeat(1_000_000);
    try (AuditLog log = open(false)) {
      end(start(puts(log), put(key, 1)), ANSWER);
      endOfTurn.forEach(Runnable::run);
    }
    int size = character.getBytes(StandardCharsets.UTF_8).length;
    JsonObject line = lines().get(0);
    assertEquals(character.repeat((16 << 10) / size), line.get("key").getAsString());
    assertEquals(1_000_000 * size, line.get("key_bytes").getAsInt());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 40})
  void aLineSaysIfItLeavesOutOperations(int compares) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < compares; i++) {
      txn.addCompareBuilder().setKey(ByteString.copyFrom(new byte[16 << 10]));
    }
    txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(ByteString.copyFromUtf8("a"));
    try (AuditLog log = open(false)) {
      MethodAudit method = log.of("etcdserverpb.KV", "Txn", replica.authority());
      end(start(method, txn.build().toByteArray()), ANSWER);
      endOfTurn.forEach(Runnable::run);
    }
    JsonObject line = lines().get(0);
    assertEquals(line.getAsJsonArray("ops").size() <= compares, line.has("more_ops"));
  }

  @Test
  void aStrictLogReadsEachRequestOnce() {
    logOverwritten(true, 1);
    assertEquals("app/a", lines().get(0).get("key").getAsString());
  }

  @Test
  void reportsAFailedLineAndCompletesTheRestOfItsBatch() {
    try (AuditLog log = open(false)) {
      MethodAudit puts = puts(log);
      end(start(puts, put("first", 1)), ANSWER);
      end(
          start(puts, put("second", 1)),
          line -> {
            line.revision(58, true);
            throw new IllegalStateException("for the test");
          });
      end(start(puts, put("third", 1)), ANSWER);
      endOfTurn.forEach(Runnable::run);
    }
    assertEquals("first", lines().get(0).get("key").getAsString());
    assertEquals(1, lines().get(1).get("dropped_lines").getAsInt());
    assertEquals("third", lines().get(2).get("key").getAsString());
    assertEquals(3, lines().size());
  }

  @Test
  void aCommandOfTheMemberThatCannotBeLoggedIsReportedAndDoesNotStopItsThread() {
    try (AuditLog log = open(false)) {
      byte[] none = null; // so that it cannot be written
      log.writer().command("LeaseRevoke", none, 57);
      log.writer().command("LeaseRevoke", new byte[0], 58);
    }
    assertEquals(1, lines().get(0).get("dropped_lines").getAsInt());
    assertEquals(58, lines().get(1).get("revision").getAsInt());
    assertEquals(2, lines().size());
  }
}
