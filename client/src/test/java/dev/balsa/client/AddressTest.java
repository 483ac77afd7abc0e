package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Endpoints as people type them. */
class AddressTest {

  private static Set<String> endpoints(String... typed) {
    try (BalsaClient client = BalsaClient.connect(typed)) {
      return Set.copyOf(client.endpoints());
    }
  }

  @Test
  void acceptsAListFromAnEnvironmentVariable() {
    assertEquals(
        Set.of("http://127.0.0.1:1", "http://127.0.0.1:2", "http://127.0.0.1:2379"),
        endpoints(" HTTP://127.0.0.1:1/, 127.0.0.1:2,\n", "127.0.0.1"));
    assertEquals(Set.of("unix:///no,where"), endpoints("unix:///no,where"));
    assertEquals(
        Set.of("unix:///no,where", "unix:///else,where"),
        endpoints("unix:///no,where, unix:///else,where"));
    try (BalsaClient client = BalsaClient.connect("127.0.0.1:1")) {
      client.setEndpoints(List.of("127.0.0.1:2, 127.0.0.1:3"));
      assertEquals(
          Set.of("http://127.0.0.1:2", "http://127.0.0.1:3"), Set.copyOf(client.endpoints()));
    }
  }

  @Test
  void anInvalidEndpointIsNamedInTheError() {
    for (String wrong :
        List.of("my server:2379", "etcd://a:2379", "http://", "::1", "a:b", "a:65536", "a_b:0")) {
      IllegalArgumentException error =
          assertThrows(IllegalArgumentException.class, () -> endpoints(wrong));
      assertTrue(error.getMessage().contains("invalid endpoint"), error::getMessage);
      assertTrue(error.getMessage().endsWith(": " + wrong), error::getMessage);
    }
    assertThrows(IllegalArgumentException.class, () -> endpoints(" "));
    String unset = null;
    assertThrows(IllegalArgumentException.class, () -> endpoints(unset));
  }
}
