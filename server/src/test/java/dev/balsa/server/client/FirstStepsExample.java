package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Compare;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import java.time.Duration;
import java.util.List;

/** The first steps of the client's page. */
final class FirstStepsExample {

  private FirstStepsExample() {}

  static List<Object> run(String endpoint) {
    BalsaClient client = BalsaClient.connect(endpoint);
    client.kv().put("stock", "10").await();
    String stock = client.kv().get("stock").await().orElseThrow().valueText();
    Txn sell = Txn.when(Compare.value("stock").equalTo("10")).then(Put.of("stock", "9"));
    boolean sold = client.kv().commit(sell).await().succeeded();
    Watcher watcher =
        client
            .watches()
            .listen(Watch.prefix("sessions/"), batch -> System.out.println(batch.events()));
    watcher.started().await();
    client.kv().put("sessions/7", "ada", Duration.ofMinutes(30)).await();
    TxnResult saved =
        client
            .locks()
            .withLock(
                "locks/report",
                Duration.ofSeconds(10),
                lock ->
                    client
                        .kv()
                        .commit(Txn.when(lock.held()).then(Put.of("report", "done")))
                        .await());
    client.close();
    return List.of(stock, sold, saved.succeeded());
  }
}
