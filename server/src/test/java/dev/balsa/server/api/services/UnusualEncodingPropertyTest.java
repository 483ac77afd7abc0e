package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.Permission;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.api.audit.AuditFilter;
import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.api.top.UsageReport;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * However a request is encoded, checks, permissions, the audit log and {@code top} see what is
 * executed.
 */
class UnusualEncodingPropertyTest {

  private static final AuditFilter BELOW_A =
      new AuditFilter(List.of("writes"), List.of("a/"), List.of());

  private final Random fixed = new Random(1);

  @Property(tries = 4)
  void theEncodingChangesNeitherResultNorStoreNorAuditLog(@ForAll long seed) throws Exception {
    assertSameAsUsual(new Random(seed), false);
  }

  /** With users, entries are decoded in another way, and most requests have to be denied. */
  @Property(tries = 3)
  void theEncodingDoesNotChangeWhatIsPermitted(@ForAll long seed) throws Exception {
    assertSameAsUsual(new Random(seed), true);
  }

  private static void assertSameAsUsual(Random random, boolean withUsers) throws Exception {
    try (AuditedApi usual = new AuditedApi(BELOW_A, true);
        AuditedApi unusual = new AuditedApi(BELOW_A, true)) {
      for (AuditedApi server : withUsers ? List.of(usual, unusual) : List.<AuditedApi>of()) {
        TestUsers users = new TestUsers(server.channel());
        users.enable();
        users.add("ann", Permission.Type.READWRITE, "a/", bytes("a0"));
        server.token = users.logIn("ann");
      }
      for (int i = 0; i < 200; i++) {
        Message request = write(random);
        String method = methodOf(request);
        byte[] scrambled = new Scrambler(random).encode(request);
        String shown = method + " " + HexFormat.of().formatHex(scrambled);
        assertEquals(
            usual.call(usual.method(method), request.toByteArray()).toString(),
            unusual.call(unusual.method(method), scrambled).toString(),
            shown);
        assertEquals(usual.replica.view().hash(), unusual.replica.view().hash(), shown);
      }
      assertTrue(usual.replica.view().revision() > 10, "few requests were applied");
      assertEquals(comparable(usual.lines()), comparable(unusual.lines()));
    }
  }

  /** The lines of writes to keys, without their times. */
  private static List<JsonObject> comparable(List<JsonObject> lines) {
    lines.forEach(line -> List.of("time", "duration_ms", "client").forEach(line::remove));
    return lines.stream()
        .filter(line -> line.get("method").getAsString().matches("Put|DeleteRange|Txn"))
        .toList();
  }

  @Property(tries = 3)
  void topCountsTheSameKeys(@ForAll long seed) {
    Random random = new Random(seed);
    try (DirectReplica replica = new DirectReplica()) {
      for (int i = 0; i < 200; i++) {
        Message request = write(random);
        assertEquals(
            topKeys(replica, methodOf(request), request.toByteArray()),
            topKeys(replica, methodOf(request), new Scrambler(random).encode(request)));
      }
    }
  }

  private static List<String> topKeys(DirectReplica replica, String method, byte[] request) {
    UsageMeter meter = new UsageMeter(replica.authority(), () -> 1);
    meter.sample(method, request, 1).ended(Credentials.NONE, null);
    return meter.report().keys().stream()
        .map(UsageReport.Row::name)
        .map(ByteString::toStringUtf8)
        .sorted()
        .toList();
  }

  @Example
  void aWriteBehindAnUnknownFieldIsLoggedWithItsOwnKey() throws Exception {
    try (AuditedApi server = new AuditedApi(AuditFilter.WRITES, true)) {
      server.call(server.method("Put"), HexFormat.of().parseHex("0a0164" + "7b7c" + "0a0172"));
      server.call(server.method("Txn"), HexFormat.of().parseHex("1207" + "7801" + "12030a0174"));
      List<JsonObject> lines = server.lines();
      assertEquals("r", lines.get(0).get("key").getAsString());
      assertEquals(
          "[{\"op\":\"put\",\"branch\":\"success\",\"key\":\"t\"}]",
          lines.get(1).get("ops").toString());
    }
  }

  @Example
  void deeplyNestedUnknownFieldsDoNotStopTheMember() throws Exception {
    String groups = "7b".repeat(150) + "7c".repeat(150);
    try (AuditedApi server = new AuditedApi(AuditFilter.WRITES, true)) {
      byte[] txn = HexFormat.of().parseHex("1205" + "12030a0174" + groups);
      assertEquals(Status.OK, server.call(server.method("Txn"), txn));
      assertEquals(2, server.lines().get(0).get("revision").getAsLong());

      // Older members propose it unchanged. The value makes the entry need normalizing.
      byte[] entry = HexFormat.of().parseHex("1213" + "12110a0174120c" + "ff".repeat(12) + groups);
      CompletableFuture<CommandOutcome> applied = new CompletableFuture<>();
      server.replica.propose(CommandKind.TXN, entry, Caller.ANONYMOUS, applied::complete);
      assertInstanceOf(CommandOutcome.Executed.class, applied.get(60, TimeUnit.SECONDS));
    }
  }

  /** Their parser rejects a field of the wrong type, and replaces messages instead of merging. */
  @Example
  void membersOfEtcdGetOnlyTheUsualEncoding() throws Exception {
    List<ByteString> logged = new ArrayList<>();
    DirectReplica replica =
        new DirectReplica() {
          @Override
          public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
            logged.add(ByteString.copyFrom(body));
            super.propose(kind, body, caller, reply);
          }
        };
    replica.etcdLog = true;
    try (AuditedApi server = new AuditedApi(replica, AuditFilter.WRITES, false)) {
      for (int i = 0; i < 100; i++) {
        Message request = write(fixed);
        logged.clear();
        server.call(server.method(methodOf(request)), new Scrambler(fixed).encode(request));
        logged.forEach(body -> assertEquals(request.toByteString(), body));
      }
      assertTrue(replica.view().revision() > 10, "few requests were applied");
    }
  }

  private static String methodOf(Message request) {
    return request.getDescriptorForType().getName().replace("Request", "");
  }

  private static Message write(Random random) {
    return switch (random.nextInt(5)) {
      case 0, 1 -> put(random);
      case 2 -> delete(random);
      default -> txn(random, 0);
    };
  }

  private static String key(Random random) {
    return (random.nextInt(4) == 0 ? "b/" : "a/") + random.nextInt(8);
  }

  private static PutRequest put(Random random) {
    return putOf(key(random), "v" + random.nextInt(3)).setPrevKv(random.nextBoolean()).build();
  }

  private static DeleteRangeRequest delete(Random random) {
    return DeleteRangeRequest.newBuilder()
        .setKey(bytes(key(random)))
        .setRangeEnd(bytes(random.nextBoolean() ? key(random) : ""))
        .build();
  }

  private static TxnRequest txn(Random random, int depth) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    if (random.nextBoolean()) {
      txn.addCompare(
          Compare.newBuilder()
              .setKey(bytes(key(random)))
              .setResult(Compare.CompareResult.LESS)
              .setVersion(random.nextInt(3)));
    }
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      RequestOp.Builder op =
          random.nextInt(3) > 0 ? txn.addSuccessBuilder() : txn.addFailureBuilder();
      switch (random.nextInt(depth < 2 ? 5 : 4)) {
        case 0, 1 -> op.setRequestPut(put(random));
        case 2 -> op.setRequestDeleteRange(delete(random));
        case 3 -> op.setRequestRange(RangeRequest.newBuilder().setKey(bytes(key(random))));
        default -> op.setRequestTxn(txn(random, depth + 1));
      }
    }
    return txn.build();
  }
}
