package dev.balsa.testkit;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.Header;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Maintenance;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.env.TestControl;
import dev.balsa.embedded.EmbeddedBalsa;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Resets a shared server for the next test, to the keys and leases that it had after the class's
 * {@code @BeforeAll} methods.
 */
record SharedServerReset(List<KeyValue> keys, Set<Long> leases) {

  static final SharedServerReset EMPTY = new SharedServerReset(List.of(), Set.of());

  /** Returns a reset to what the server has now. */
  static SharedServerReset toCurrentData(BalsaClient client) {
    return new SharedServerReset(
        client.kv().get(Get.range(KeyRange.all())).await().kvs(),
        Set.copyOf(client.leases().list().await()));
  }

  /**
   * Restores the keys, removes other leases and all alarms, and ends all faults if faults are
   * enabled. It then waits for the caches. Users and roles stay: a test that creates some should
   * have its own server.
   */
  void apply(EmbeddedBalsa balsa) {
    if (balsa.isBreakable()) {
      balsa.faults().repair();
    }
    BalsaClient client = balsa.client();
    TestControl clients = TestControl.of(client);
    clients.expectLosses();
    for (Maintenance.Alarm alarm : client.maintenance().alarms().await()) {
      client.maintenance().disarm(alarm).await();
    }
    List<Reply<Header>> revoked =
        client.leases().list().await().stream()
            .filter(id -> !leases.contains(id))
            .map(id -> client.leases().revoke(id))
            .toList();
    for (Reply<Header> each : revoked) {
      try {
        each.await();
      } catch (InvalidRequestException ranOut) {
        // The lease has just expired, which has the same effect.
      }
    }
    if (keys.isEmpty()) {
      client.kv().delete(Delete.range(KeyRange.all())).await();
    } else {
      restoreKeys(client);
    }
    clients.awaitCaches();
  }

  /** Leaves unchanged keys alone, so that watchers and the holders of locks notice nothing. */
  private void restoreKeys(BalsaClient client) {
    SharedServerReset current = toCurrentData(client);
    Map<Bytes, KeyValue> others = new LinkedHashMap<>();
    current.keys().forEach(each -> others.put(each.key(), each));
    for (KeyValue wanted : keys) {
      // A leased key that is gone may be a released lock, which nobody would release again.
      if (wanted.lease() != 0
          && !(others.containsKey(wanted.key()) && current.leases().contains(wanted.lease()))) {
        continue;
      }
      KeyValue found = others.remove(wanted.key());
      if (found == null
          || !found.value().equals(wanted.value())
          || found.lease() != wanted.lease()) {
        client
            .kv()
            .put(Put.of(wanted.key(), wanted.value()).withLease(wanted.lease()).idempotent())
            .await();
      }
    }
    others.keySet().forEach(key -> client.kv().delete(Delete.key(key)).await());
  }
}
