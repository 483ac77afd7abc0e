package dev.balsa.server.api.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.WatchResponse;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares with the exact responses of etcd 3.7 to the same bodies, valid and invalid. */
class JsonMessagesTest {

  private static final RangeRequest A =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();

  private static Message read(String body, Message prototype) {
    try {
      return prototype.getParserForType().parseFrom(JsonMessages.parse(body, prototype));
    } catch (com.google.protobuf.InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static String complaint(String body, Message prototype) {
    return assertThrows(
            IllegalArgumentException.class, () -> JsonMessages.parse(body, prototype), body)
        .getMessage();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      value = {
        "{'key':'YQ=='} ~ invalid character '\\'' looking for beginning of object key string",
        "/*c*/{} ~ invalid character '/' looking for beginning of value",
        "{\"key\":\"YQ==\",\"key\":\"Yg==\"} ~ proto: (line 1:15): duplicate field \"key\"",
        "{\"sortOrder\":1,\"sort_order\":2} ~ proto: (line 1:16): duplicate field \"sort_order\"",
        "{\"serializable\":\"true\"}"
            + " ~ proto: (line 1:17): invalid value for bool field serializable: \"true\"",
        "{\"limit\":\"+1\"} ~ proto: (line 1:10): invalid value for int64 field limit: \"+1\"",
        "{\"limit\":\"1 \"} ~ proto: (line 1:10): invalid value for int64 field limit: \"1 \"",
        "{\"limit\":1.5} ~ proto: (line 1:10): invalid value for int64 field limit: 1.5",
        "{\"limit\":99999999999999999999}"
            + " ~ proto: (line 1:10): invalid value for int64 field limit: 99999999999999999999",
        "{\"limit\":1e999999999}"
            + " ~ proto: (line 1:10): invalid value for int64 field limit: 1e999999999",
        "{\"limit\":{}} ~ proto: (line 1:10): invalid value for int64 field limit: {",
        "{\"limit\":01} ~ invalid character '1' after object key:value pair",
        "{\"limit\":.5} ~ invalid character '.' looking for beginning of value",
        "{\"range_end\":\"?\"} ~ proto: (line 1:14): invalid value for bytes field rangeEnd: \"?\"",
        "{\"key\":\"YQ=\"} ~ proto: (line 1:8): invalid value for bytes field key: \"YQ=\"",
        "{\"key\":7} ~ proto: (line 1:8): invalid value for bytes field key: 7",
        "{\"x\":\"\\ud800\"} ~ proto: unexpected EOF",
        "[] ~ proto: syntax error (line 1:1): unexpected token [",
        "null ~ proto: syntax error (line 1:1): unexpected token null",
        "{\"key\" ~ unexpected EOF",
        "{\"key\":tru} ~ invalid character '}' in literal true (expecting 'e')",
        "{\"key\":\"YQ==\",} ~ invalid character '}' looking for beginning of object key string",
        "{\"key\":[1 2]} ~ invalid character '2' after array element",
        "{\"key\";1} ~ invalid character ';' after object key",
        "{\"key\":\"\\x\"} ~ invalid character 'x' in string escape code",
        "\ufeff{} ~ invalid character 'ï' looking for beginning of value",
      })
  void rejectsInvalidInputWithEtcdsErrors(String body, String words) {
    assertEquals(words, complaint(body, A));
  }

  @Test
  void countsLinesAndCharacters() {
    assertEquals(
        "proto: (line 3:8): invalid value for bytes field key: 1",
        complaint("{\n\"ü\":\"ü\",\n \"key\":1}", A));
    assertEquals(
        "proto: (line 1:9): invalid value for bytes field key: 1", complaint("  {\"key\" :1}", A));
  }

  @Test
  void rejectsInvalidTransactions() {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    assertEquals(
        "proto: (line 1:26): error parsing \"value\", oneof etcdserverpb.Compare.target_union is"
            + " already set",
        complaint("{\"compare\":[{\"version\":0,\"value\":\"YQ==\",\"key\":\"YQ==\"}]}", txn));
    assertEquals(
        "proto: syntax error (line 1:12): unexpected token {", complaint("{\"compare\":{}}", txn));
    assertEquals(
        "proto: syntax error (line 1:13): unexpected token null",
        complaint("{\"compare\":[null]}", txn));
    String deep = "{\"success\":[{\"request_txn\":".repeat(3_000);
    assertEquals("proto: exceeded max recursion depth", complaint(closed(deep), txn));
  }

  private static String closed(String deep) {
    return deep + "{}" + "}]}".repeat(3_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"YQ==\"}",
        "{\"key\":\"YQ\"} whatever",
        "{\"key\":\"YR==\"}{\"key\":\"Yg==\"}",
        " {\"k\\u0065y\":\"YQ==\"}]",
        "{\"key\":\"YQ==\",\"limit\":\"0\",\"serializable\":null,\"sort_order\":\"sideways\"}",
        "{\"x\":{\"key\":[1,{\"a\":\"}\\\"\"}]},\"key\":\"YQ==\",\"limit\":-0}",
        "{\"key\":\"YQ==\",\"limit\":0.0e5,\"serializable\":false,\"sortOrder\":0}",
      })
  void acceptsWhatEtcdAccepts(String body) {
    assertEquals(A, read(body, A));
  }

  @Test
  void readsNumbersAsTheyMayBeWritten() {
    for (String limit :
        List.of("100", "\"100\"", "1e2", "\"1E2\"", "100.0", "1000e-1", "\"100,\"")) {
      RangeRequest read = (RangeRequest) read("{\"limit\":" + limit + "}", A);
      assertEquals(100, read.getLimit(), limit);
    }
    AlarmRequest alarm = AlarmRequest.getDefaultInstance();
    assertEquals(
        AlarmRequest.newBuilder().setMemberID(-1).setAlarmValue(9).build(),
        read("{\"memberID\":18446744073709551615,\"alarm\":9}", alarm));
    assertEquals(
        "proto: (line 1:13): invalid value for uint64 field memberID: -1",
        complaint("{\"memberID\":-1}", alarm));
  }

  @Test
  void aStreamEndsWhereSomethingElseBegins() {
    byte[] a = A.toByteArray();
    List<byte[]> read =
        JsonMessages.parseAll("{\"key\":\"YQ==\"} {\"key\":\"YQ==\"}x{}", A, 9, true);
    assertEquals(2, read.size());
    assertEquals(ByteString.copyFrom(a), ByteString.copyFrom(read.get(1)));
    assertEquals(0, JsonMessages.parseAll("x", A, 9, true).size());
    assertThrows(IllegalArgumentException.class, () -> JsonMessages.parseAll("{}x", A, 9, false));
    assertThrows(IllegalArgumentException.class, () -> JsonMessages.parseAll("{}{}{}", A, 2, true));
  }

  @Test
  void writesErrorsAndResponsesLikeEtcd() {
    assertEquals(
        "{\"code\":3,\"message\":\"say \\\"a\\\\b\\\" \\u0001\\n<ü>\"}",
        JsonMessages.error(Status.INVALID_ARGUMENT.withDescription("say \"a\\b\" \u0001\n<ü>")));
    assertEquals("{\"code\":14}", JsonMessages.error(Status.UNAVAILABLE));
    assertEquals(
        "{\"error\":{\"code\":14,\"message\":\"\\u003ca\\u0026b\\u003e\"}}",
        JsonMessages.errorLine(Status.UNAVAILABLE.withDescription("<a&b>")));
    MemberAddRequest add =
        MemberAddRequest.newBuilder().addPeerURLs("a").addPeerURLs("b").setIsLearner(true).build();
    assertEquals(
        "{\"peerURLs\":[\"a\",\"b\"],\"isLearner\":true}",
        JsonMessages.print(add.toByteArray(), add));
    WatchResponse created = WatchResponse.newBuilder().setCreated(true).setWatchId(-1).build();
    assertEquals(
        "{\"result\":{\"watch_id\":\"-1\",\"created\":true}}",
        JsonMessages.printLine(created.toByteArray(), created));
  }

  @Test
  void parsesOrRejectsArbitraryInput() {
    long seed = Long.getLong("fuzz.seed", System.nanoTime());
    SplittableRandom random = new SplittableRandom(seed);
    String[] parts = {
      "{",
      "}",
      "[",
      "]",
      ",",
      ":",
      "\"",
      "\\",
      "\\u",
      "d83d",
      "\"key\":",
      "\"success\":[",
      "\"YQ==\"",
      "{\"request_range\":{",
      "null",
      "true",
      "1",
      "-",
      "e9",
      ".",
      " ",
      "\n",
      "ü",
      "\ud83d\ude00"
    };
    for (int i = 0; i < 20_000; i++) {
      StringBuilder body = new StringBuilder();
      for (int part = random.nextInt(12); part >= 0; part--) {
        body.append(parts[random.nextInt(parts.length)]);
      }
      try {
        JsonMessages.parse(body.toString(), TxnRequest.getDefaultInstance());
      } catch (IllegalArgumentException refused) {
        assertEquals(
            IllegalArgumentException.class,
            refused.getClass(),
            () ->
                "seed "
                    + seed
                    + ": "
                    + body
                    + " "
                    + body.toString().getBytes(StandardCharsets.UTF_8).length);
      }
    }
  }
}
