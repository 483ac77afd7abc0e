package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.balsa.api.KeyValue;
import dev.balsa.api.Member;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.TxnResponse;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Messages are printed as etcdctl prints them, directly and through a tree. */
class GoJsonTest {

  private static void assertJson(String expected, Message message) {
    assertEquals(expected.replace('\'', '"'), GoJson.text(message));
    assertEquals(expected.replace('\'', '"'), GoJson.text(GoJson.of(message)));
  }

  @Test
  void textIsEscapedAndLargeIdsStayExact() {
    assertJson(
        "{'ID':18446744073709551615,'name':'\\u003c\\u0026\\u003e\\'\\\\\\n\\u0001é=\\u2028',"
            + "'peerURLs':['','a'],'isLearner':true}",
        Member.newBuilder()
            .setID(-1)
            .setName("<&>\"\\\n\u0001é=\u2028")
            .addPeerURLs("")
            .addPeerURLs("a")
            .setIsLearner(true)
            .build());
  }

  @Test
  void aLongListComesInPartsAndHasEveryFieldOfAKey() {
    KeyValue.Builder kv = KeyValue.newBuilder();
    for (FieldDescriptor field : KeyValue.getDescriptor().getFields()) {
      boolean isBytes = field.getType() == FieldDescriptor.Type.BYTES;
      kv.setField(field, isBytes ? ByteString.fromHex("00") : (Object) (long) field.getNumber());
    }
    RangeResponse list =
        RangeResponse.newBuilder().addAllKvs(Collections.nCopies(2_000, kv.build())).build();
    String one =
        "{'key':'AA==','create_revision':2,'mod_revision':3,'version':4,'value':'AA==','lease':6}";
    assertEquals(6, kv.getAllFields().size());
    assertJson("{'kvs':[" + String.join(",", Collections.nCopies(2_000, one)) + "]}", list);
    String rest = GoJson.write(list, part -> assertTrue(part.length() < 50_000));
    assertTrue(rest.length() < 50_000);
  }

  /** Otherwise the lines of commands that share a pipe or a file would run into each other. */
  @Test
  void aShortLineIsWrittenAtOnce() {
    List<String> writes = new ArrayList<>();
    ByteArrayOutputStream out =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            writes.add(toString(StandardCharsets.UTF_8));
            reset();
          }
        };
    Terminal terminal =
        new Terminal(InputStream.nullInputStream(), out, out, Map.of(), false, null);
    CommandOutput.of(RangeResponse.newBuilder().setCount(2).build())
        .print(terminal, CommandOutput.Format.json, false);
    assertEquals(List.of("{\"count\":2}\n"), writes);
  }

  @Test
  void choicesAreWrappedAndEmptyFieldsAreLeftOut() {
    RangeResponse.Builder range =
        RangeResponse.newBuilder()
            .addKvs(KeyValue.newBuilder().setKey(ByteString.fromHex("fbff")).setLease(-7))
            .addKvs(KeyValue.getDefaultInstance())
            .setCount(2);
    assertJson(
        "{'responses':[{'Response':{'response_range':"
            + "{'kvs':[{'key':'+/8=','lease':-7},{}],'count':2}}},{}]}",
        TxnResponse.newBuilder()
            .addResponses(ResponseOp.newBuilder().setResponseRange(range))
            .addResponses(ResponseOp.getDefaultInstance())
            .build());
  }
}
