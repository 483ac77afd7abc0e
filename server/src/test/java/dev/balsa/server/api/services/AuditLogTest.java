package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.LockRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.api.audit.AuditFilter;
import dev.balsa.server.api.calls.RefusalListener;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.config.ConfigException;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Which calls are logged, and what happens if the log cannot be written. */
class AuditLogTest {

  private static final Message READ = RangeRequest.newBuilder().setKey(bytes("app/a")).build();

  private static String logged(AuditFilter filter) throws Exception {
    try (AuditedApi server = new AuditedApi(filter, false)) {
      send(server, "Put", putOf("app/a", "1").build());
      send(server, "Put", putOf("tmp/a", "1").build());
      send(server, "Range", READ);
      send(server, "Txn", txn(RequestOp.newBuilder().setRequestRange((RangeRequest) READ)));
      send(server, "Txn", txn(RequestOp.newBuilder().setRequestPut(putOf("tmp/b", "2"))));
      send(server, "DeleteRange", range("app", "b"));
      send(server, "DeleteRange", range("tmp/", "tmp0"));
      send(server, "AuthStatus", TxnRequest.getDefaultInstance());
      send(server, "Defragment", TxnRequest.getDefaultInstance());
      return server.lines().stream().map(AuditLogTest::summary).collect(Collectors.joining(" "));
    }
  }

  private static Message range(String key, String end) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).build();
  }

  private static Message txn(RequestOp.Builder op) {
    return TxnRequest.newBuilder().addSuccess(op).build();
  }

  private static String summary(JsonObject line) {
    return line.get("method").getAsString()
        + (line.has("key") ? ":" + line.get("key").getAsString() : "");
  }

  private static Status send(AuditedApi server, String method, Message request) throws Exception {
    return server.call(server.method(method), request.toByteArray());
  }

  private static AuditFilter filter(String methods, String keys) {
    return new AuditFilter(
        List.of(methods.split(",")), keys.isEmpty() ? List.of() : List.of(keys), List.of());
  }

  @Test
  void theOperatorChoosesMethodsAndKeys() throws Exception {
    assertEquals(
        "Put:app/a Put:tmp/a Txn DeleteRange:app DeleteRange:tmp/ Defragment",
        logged(AuditFilter.WRITES));
    assertEquals("Range:app/a Txn Txn AuthStatus", logged(filter("reads,txn", "")));
    assertEquals("Put:app/a Put:tmp/a", logged(filter("PUT", "")));
    assertEquals("Put:app/a Put:tmp/a Txn Defragment", logged(filter("!DeleteRange", "")));
    assertEquals("Put:app/a DeleteRange:app Defragment", logged(filter("writes", "app/")));
    assertEquals("Put:app/a DeleteRange:app Defragment", logged(filter("writes", "!tmp/")));
    assertTrue(
        assertThrows(ConfigException.class, () -> logged(filter("Push", "")))
            .getMessage()
            .startsWith(
                "--balsa-audit-methods: unknown method \"Push\"; valid values are writes,"));
  }

  @Test
  void aLockIsLoggedIfItsKeysAreBelowAChosenPrefix() throws Exception {
    try (AuditedApi server = new AuditedApi(filter("writes", "app/"), false)) {
      for (String name : List.of("app", "apple")) {
        send(server, "Lock", LockRequest.newBuilder().setName(bytes(name)).build());
      }
      assertEquals(
          List.of("Lock:app"), server.lines().stream().map(AuditLogTest::summary).toList());
    }
  }

  @Test
  void aStrictMemberServesNothingThatItCannotLogAndLosesNoLine() throws Exception {
    try (AuditedApi server = new AuditedApi(AuditFilter.WRITES, true)) {
      server.full = true;
      assertTrue(send(server, "Put", putOf("first", "1").build()).isOk(), "waits in memory");
      server.written();
      Status refused = send(server, "Put", putOf("second", "2").build());
      assertEquals(StatusMapper.NOT_LOGGABLE, refused);
      assertEquals(1, server.replica.view().revision() - 1, "the second one has no effect");
      assertTrue(send(server, "Range", READ).isOk(), "reads are not logged here");
      server.full = false;
      server.written();
      assertTrue(send(server, "Put", putOf("third", "3").build()).isOk());
      List<JsonObject> lines = server.lines();
      assertEquals("first", lines.get(0).get("key").getAsString());
      assertEquals("Unavailable", lines.get(1).get("result").getAsString());
      assertEquals("third", lines.get(2).get("key").getAsString());
    }
  }

  @Test
  void aWriteThatTakesEffectAfterItsClientHasGoneIsLoggedWithItsRevision() throws Exception {
    try (AuditedApi server = new AuditedApi(AuditFilter.WRITES, false)) {
      server.abandon(server.method("Put"), putOf("late", "1").build().toByteArray(), () -> {});
      send(server, "Put", putOf("next", "2").build());
      List<JsonObject> lines = server.lines();
      assertEquals("Canceled", lines.get(0).get("result").getAsString());
      assertEquals(2, lines.get(1).get("revision").getAsLong(), lines::toString);
      assertEquals("late", lines.get(1).get("key").getAsString());
    }
  }

  @Test
  void aTransactionThatWasRefusedUnreadIsLoggedBecauseItMayHaveMeantToWrite() throws Exception {
    try (AuditedApi server = new AuditedApi(AuditFilter.WRITES, false)) {
      var transactions = (RefusalListener) server.method("Txn").getServerCallHandler();
      transactions.refused(new Metadata(), Attributes.EMPTY, Status.RESOURCE_EXHAUSTED);
      assertEquals("ResourceExhausted", server.lines().get(0).get("result").getAsString());
    }
  }

  @Test
  void aStoppedMemberHasWrittenAllLinesAndClosedTheFile() throws Exception {
    AuditedApi server = new AuditedApi(AuditFilter.WRITES, false);
    try (server) {
      send(server, "Put", putOf("last", "1").build());
    }
    assertTrue(server.closed);
    assertEquals(1, server.lines().size());
  }

  @Test
  void aStrictMemberHasRoomForTheOutcomeOfACancelledWriteWhateverElseWaits() throws Exception {
    try (AuditedApi server = new AuditedApi(AuditFilter.WRITES, true)) {
      List<CompletableFuture<Status>> others = new ArrayList<>();
      byte[] large = putOf("k".repeat(100_000), "").build().toByteArray();
      server.abandon(
          server.method("Put"),
          putOf("late", "1").build().toByteArray(),
          () -> {
            do {
              others.add(server.start(server.method("Put"), large));
            } while (!others.get(others.size() - 1).isDone());
          });
      for (CompletableFuture<Status> other : others) {
        other.join();
      }
      assertEquals(
          List.of("Canceled", "OK"),
          server.lines().stream()
              .filter(line -> line.has("key") && line.get("key").getAsString().equals("late"))
              .map(line -> line.get("result").getAsString())
              .toList());
      assertTrue(send(server, "Put", putOf("next", "1").build()).isOk(), "the room is free again");
    }
  }
}
