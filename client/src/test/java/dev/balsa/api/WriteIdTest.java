package dev.balsa.api;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteIdTest {

  @Test
  void aRequestHasTheSameBytesWhetherItsIdIsAddedOrEncodedWithIt()
      throws InvalidProtocolBufferException {
    WriteId id = new WriteId(1, -2, Long.MIN_VALUE, 4);
    ByteString key = ByteString.copyFromUtf8("key");
    PutRequest put =
        PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[300])).build();
    List<Message> requests =
        List.of(
            PutRequest.getDefaultInstance(),
            put,
            DeleteRangeRequest.newBuilder().setKey(key).build(),
            TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build());
    for (Message request : requests) {
      byte[] encoded = id.encodeWith(request);
      assertArrayEquals(id.addTo(request).toByteArray(), encoded);
      assertEquals(id, WriteId.in(request.getParserForType().parseFrom(encoded)));
    }
  }
}
