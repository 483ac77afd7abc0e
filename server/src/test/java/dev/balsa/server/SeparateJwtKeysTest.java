package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In the middle of a careless rotation, members refuse each other's JSON Web Tokens. */
class SeparateJwtKeysTest extends ServerCluster {

  @Test
  @Tag("extended")
  void noRequestOfTheJavaClientFails(@TempDir Path keys) throws Exception {
    List<String> names = List.of("a", "b", "c");
    Path joinSecret = Files.writeString(keys.resolve("join"), "j".repeat(32));
    for (String name : names) {
      Path secret = Files.writeString(keys.resolve(name), name.repeat(32));
      start(
          name,
          names.indexOf(name),
          "--auth-token=jwt,sign-method=HS256,priv-key=" + secret,
          "--balsa-join-secret-file=" + joinSecret,
          "--root-password=pw",
          "--bcrypt-cost=4");
    }
    String[] endpoints = names.stream().map(it -> server(it).endpoint()).toArray(String[]::new);
    try (BalsaClient client =
        BalsaClient.builder().endpoints(endpoints).user("root", "pw").build()) {
      for (int round = 1; round <= 20; round++) {
        var puts = IntStream.range(0, 9).mapToObj(i -> client.kv().put("k", "v")).toList();
        puts.forEach(put -> put.await());
        assertEquals(9L * round, client.kv().get("k").await().orElseThrow().version());
      }
    }
  }
}
