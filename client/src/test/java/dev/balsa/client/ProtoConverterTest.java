package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.api.RangeRequest;
import dev.balsa.api.TxnRequest;
import org.junit.jupiter.api.Test;

class ProtoConverterTest {

  @Test
  void conditionsAloneGetAReadThatMakesEtcdAskTheQuorum() {
    ProtoConverter wire = new ProtoConverter(new KeyPrefix(Bytes.of("app/")));
    TxnRequest request = wire.request(Txn.when(Compare.absent("a")));
    RangeRequest read = request.getSuccess(0).getRequestRange();
    assertEquals("app/a", read.getKey().toStringUtf8());
    assertFalse(read.getSerializable());
  }
}
