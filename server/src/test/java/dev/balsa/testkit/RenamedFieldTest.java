package dev.balsa.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import org.junit.jupiter.api.Test;

/** {@code client/bin/test-dependency} runs it with the test kit, which has a Gson of its own. */
@BalsaTest
class RenamedFieldTest {

  record User(@SerializedName("mail") String email) {}

  record Adapted(@JsonAdapter(Object.class) String text) {}

  @Test
  void theAnnotationsOfTheApplicationsGsonCount(BalsaClient client) {
    SharedMap<User> users = client.kv().map("users/", User.class);
    client.kv().put("users/1", "{\"mail\":\"a\"}").await();
    assertEquals(new User("a"), users.asMap().get("1"));
    assertEquals("{\"mail\":\"b\"}", users.encode("1", new User("b")).utf8());
    assertThrows(IllegalArgumentException.class, () -> client.kv().map("a/", Adapted.class));
  }
}
