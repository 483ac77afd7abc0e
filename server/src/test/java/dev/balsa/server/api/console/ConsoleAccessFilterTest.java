package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ConsoleAccessFilterTest {

  private final ConsoleAccessFilter accessFilter = new ConsoleAccessFilter(false);

  @Test
  void aReadOnlyConsoleRejectsChanges() {
    ConsoleAccessFilter strict = new ConsoleAccessFilter(true);
    assertTrue(strict.isForbiddenChange(gateway("/v3/kv/put", "http://a:1")));
    assertTrue(strict.isForbiddenChange(gateway("/v3/kv/txn", "http://a:1")));
    assertTrue(strict.isForbiddenChange(gateway("/v3beta/kv/put", "http://a:1")));
    assertFalse(strict.isForbiddenChange(gateway("/v3/kv/range", "http://a:1")));
    assertFalse(strict.isForbiddenChange(gateway("/v3/kv/put", null)), "no page, no console");
    assertFalse(accessFilter.isForbiddenChange(gateway("/v3/kv/put", "http://a:1")));
  }

  private static ConsoleRequest gateway(String path, String origin) {
    return new ConsoleRequest("POST", path, headers("a:1", origin)::get, "{}");
  }

  private static Map<String, String> headers(String host, String origin) {
    Map<String, String> headers = new java.util.HashMap<>();
    headers.put("host", host);
    headers.put("origin", origin);
    return headers;
  }
}
