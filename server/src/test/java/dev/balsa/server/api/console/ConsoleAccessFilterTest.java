package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConsoleAccessFilterTest {

  private final ConsoleAccessFilter accessFilter = new ConsoleAccessFilter(ConsoleSettings.DEFAULT);

  @Test
  void allowsNonBrowserClients() {
    assertNull(accessFilter.refusal(request("any.example:2379", null, false)));
  }

  @Test
  void allowsSameOriginRequests() {
    assertNull(accessFilter.refusal(request("127.0.0.1:2379", "http://127.0.0.1:2379", false)));
    assertNull(accessFilter.refusal(request("[::1]:2379", "http://[::1]:2379", false)));
    assertNull(accessFilter.refusal(request("LocalHost:2379", "http://localhost:2379", false)));
    assertNull(accessFilter.refusal(request("db1", "http://db1", false)));
  }

  @Test
  void rejectsCrossOriginRequests() {
    assertNotNull(accessFilter.refusal(request("127.0.0.1:2379", "http://site.example", false)));
    assertNotNull(accessFilter.refusal(request("127.0.0.1:2379", "http://127.0.0.1:8080", false)));
    assertNotNull(accessFilter.refusal(request("127.0.0.1:2379", "null", false)));
    assertNotNull(accessFilter.refusal(request(null, "http://site.example", false)));
  }

  @Test
  void rejectsDnsRebinding() {
    String refusal =
        accessFilter.refusal(request("site.example:2379", "http://site.example:2379", false));
    assertEquals(
        "the console does not accept the host name site.example: add it to --host-whitelist"
            + " (--host-whitelist='*,site.example' changes nothing else), or use TLS or the"
            + " server's address",
        refusal);
    assertNull(
        accessFilter.refusal(request("site.example:2379", "https://site.example:2379", true)),
        "its certificate says that it is");
  }

  @Test
  void allowsConfiguredOriginsAndHosts() {
    ConsoleAccessFilter configured =
        new ConsoleAccessFilter(
            new ConsoleSettings(
                false, Set.of("https://admin.example"), Set.of("db.example"), "", "", 0));
    assertNull(configured.refusal(request("db.example:2379", "http://db.example:2379", false)));
    assertNull(configured.refusal(request("127.0.0.1:2379", "https://admin.example", false)));
  }

  @Test
  void aReadOnlyConsoleRejectsChanges() {
    ConsoleAccessFilter strict =
        new ConsoleAccessFilter(new ConsoleSettings(true, Set.of(), Set.of(), "", "", 0));
    assertTrue(strict.isForbiddenChange(gateway("/v3/kv/put", "http://a:1")));
    assertTrue(strict.isForbiddenChange(gateway("/v3/kv/txn", "http://a:1")));
    assertTrue(strict.isForbiddenChange(gateway("/v3beta/kv/put", "http://a:1")));
    assertFalse(strict.isForbiddenChange(gateway("/v3/kv/range", "http://a:1")));
    assertFalse(strict.isForbiddenChange(gateway("/v3/kv/put", null)), "no page, no console");
    assertFalse(accessFilter.isForbiddenChange(gateway("/v3/kv/put", "http://a:1")));
  }

  private static ConsoleRequest gateway(String path, String origin) {
    return new ConsoleRequest("POST", path, headers("a:1", origin)::get, "{}", false);
  }

  private static ConsoleRequest request(String host, String origin, boolean secure) {
    return new ConsoleRequest("POST", "/balsa/tree", headers(host, origin)::get, "{}", secure);
  }

  private static Map<String, String> headers(String host, String origin) {
    Map<String, String> headers = new java.util.HashMap<>();
    headers.put("host", host);
    headers.put("origin", origin);
    return headers;
  }
}
