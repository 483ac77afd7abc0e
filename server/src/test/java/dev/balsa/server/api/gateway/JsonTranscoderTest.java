package dev.balsa.server.api.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.api.DeleteRangeResponse;
import dev.balsa.api.Event;
import dev.balsa.api.KeyValue;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.TxnResponse;
import dev.balsa.api.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** JSON that is made piece by piece is that of the whole message. */
class JsonTranscoderTest {

  private static final ResponseHeader HEADER =
      ResponseHeader.newBuilder().setClusterId(-2).setRevision(9).build();

  private static KeyValue kv(int valueBytes) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setModRevision(9)
        .setValue(ByteString.copyFromUtf8("?".repeat(valueBytes)))
        .setLease(-1)
        .build();
  }

  private static String converted(Message message, boolean isLine) {
    List<byte[]> parts = new ArrayList<>();
    new JsonTranscoder(message.getDescriptorForType(), message.getSerializedSize(), isLine)
        .convert(message.toByteArray(), parts);
    StringBuilder json = new StringBuilder();
    parts.forEach(part -> json.append(new String(part, StandardCharsets.UTF_8)));
    return json.toString();
  }

  @Test
  void aNestedTransactionWithEmptyMessages() {
    RangeResponse.Builder range = RangeResponse.newBuilder().addKvs(kv(0)).addKvs(kv(100_001));
    TxnResponse.Builder nested =
        TxnResponse.newBuilder()
            .setHeader(ResponseHeader.getDefaultInstance())
            .addResponses(
                ResponseOp.newBuilder().setResponseRange(range.setMore(true).setCount(3)));
    TxnResponse txn =
        TxnResponse.newBuilder()
            .setHeader(HEADER)
            .setSucceeded(true)
            .addResponses(ResponseOp.newBuilder().setResponseTxn(nested))
            .addResponses(
                ResponseOp.newBuilder()
                    .setResponseDeleteRange(DeleteRangeResponse.newBuilder().addPrevKvs(kv(2))))
            .build();
    assertEquals(JsonMessages.print(txn.toByteArray(), txn), converted(txn, false));
  }

  @Test
  void aLineOfAWatch() {
    WatchResponse watch =
        WatchResponse.newBuilder()
            .setHeader(HEADER)
            .setCancelReason("<b>")
            .addEvents(Event.newBuilder().setKv(kv(1)))
            .addEvents(
                Event.newBuilder().setType(Event.EventType.DELETE).setKv(kv(0)).setPrevKv(kv(5)))
            .build();
    assertEquals(JsonMessages.printLine(watch.toByteArray(), watch), converted(watch, true));
  }
}
