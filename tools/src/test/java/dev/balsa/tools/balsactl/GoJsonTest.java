package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.api.KeyValue;
import dev.balsa.api.Member;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.TxnResponse;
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
