package dev.balsa.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.testkit.BalsaTest.Endpoints;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.util.List;
import org.junit.jupiter.api.Test;

// the example
@BalsaTest(members = 3)
class JetcdExampleTest {

  @Test
  void aValueIsStored(@Endpoints List<String> endpoints) throws Exception {
    try (Client etcd = Client.builder().endpoints(endpoints.toArray(String[]::new)).build()) {
      ByteSequence key = ByteSequence.from("greeting", UTF_8);
      ByteSequence value = ByteSequence.from("hello", UTF_8);
      etcd.getKVClient().put(key, value).get();
      assertEquals(value, etcd.getKVClient().get(key).get().getKvs().get(0).getValue());
    }
  }
}
// end of the example
