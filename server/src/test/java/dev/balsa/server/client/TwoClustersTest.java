package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.UnavailableException;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.cluster.Relay;
import dev.balsa.server.interop.ClientTarget;
import dev.balsa.server.interop.Subjects;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client whose endpoints lead to two clusters uses neither. */
@Timeout(120)
class TwoClustersTest {

  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    opened.add(resource);
    return resource;
  }

  private EmbeddedBalsa cluster(String name) {
    EmbeddedBalsa balsa = closeLater(EmbeddedBalsa.builder().listen().start());
    balsa.client().kv().put("name", name).await();
    return balsa;
  }

  private static String urlOf(EmbeddedBalsa balsa) {
    return balsa.endpoints().getFirst();
  }

  private Relay relayTo(EmbeddedBalsa balsa) {
    return closeLater(new Relay(URI.create(urlOf(balsa)).getPort()));
  }

  private static BalsaClient.Builder clientOf(String... endpoints) {
    return BalsaClient.builder().endpoints(endpoints).requestTimeout(OnEachServer.MAX_REQUEST);
  }

  private BalsaClient connect(String... endpoints) {
    return closeLater(clientOf(endpoints).build());
  }

  private static String nameSeenBy(BalsaClient client) {
    return client.kv().get("name").await().orElseThrow().valueText();
  }

  private static void awaitRefusal(BalsaClient client, String... endpoints) {
    Eventually.passes(
        () -> {
          String message =
              assertThrows(UnavailableException.class, () -> client.kv().get("name").await())
                  .getMessage();
          for (String each : endpoints) {
            assertTrue(message.contains(each + " (cluster "), message);
          }
        });
  }

  @Test
  void requestsFailAndNameTwoFoundingsThatShareAClusterId() {
    EmbeddedBalsa one = cluster("one");
    EmbeddedBalsa two = cluster("two");
    Get any = Get.key("name");
    assertEquals(
        one.client().kv().get(any).await().header().clusterId(),
        two.client().kv().get(any).await().header().clusterId());
    BalsaClient client = connect(urlOf(one), urlOf(two));

    awaitRefusal(client, urlOf(one), urlOf(two));

    assertThrows(UnavailableException.class, () -> client.kv().put("name", "lost").await());
    assertThrows(UnavailableException.class, () -> client.kv().get(any.serializable()).await());
    assertThrows(
        UnavailableException.class,
        () -> client.locks().tryAcquire("job", Duration.ofSeconds(10), Duration.ZERO).await());
    assertEquals(0, client.restoresDetected());
    assertEquals("one", nameSeenBy(one.client()));
    assertEquals("two", nameSeenBy(two.client()));

    client.setEndpoints(List.of(urlOf(two)));
    assertEquals("two", nameSeenBy(client));
  }

  @Test
  void twoFoundingsWithoutWriteTicketsAreToldApart() {
    String[] both = {urlOf(cluster("one")), urlOf(cluster("two"))};

    awaitRefusal(closeLater(clientOf(both).interceptors(new OlderCluster()).build()), both);
  }

  @Test
  void aClusterThatAppearsLaterGetsNoRequestAndItsEndIsNoRestore() {
    EmbeddedBalsa one = cluster("one");
    EmbeddedBalsa two = cluster("two");
    Relay stale = relayTo(two);
    stale.cut();
    BalsaClient client = connect(urlOf(one), stale.endpoint());
    assertEquals("one", nameSeenBy(client));

    stale.restore();
    Eventually.until(
        "the refusal",
        () -> {
          try {
            client.kv().put("written", "").await();
            return false;
          } catch (UnavailableException refused) {
            return true;
          }
        });
    awaitRefusal(client, urlOf(one), stale.endpoint());
    assertTrue(two.client().kv().get("written").await().isEmpty());

    stale.cut();
    assertEquals("one", Eventually.succeeds(UnavailableException.class, () -> nameSeenBy(client)));
    assertEquals(0, client.restoresDetected());
  }

  @Test
  void aClusterThatAnswersAloneHasReplacedTheFirst() {
    Relay old = relayTo(cluster("old"));
    Relay restored = relayTo(cluster("restored"));
    restored.cut();
    BalsaClient client = connect(old.endpoint(), restored.endpoint());
    assertEquals("old", nameSeenBy(client));

    old.cut();
    restored.restore();

    assertEquals("restored", nameSeenBy(client));
    client.kv().put("name", "written").await();
    assertEquals(1, client.restoresDetected());
  }

  @Test
  void clustersThatRefuseEachOthersTokensAreToldApart() {
    List<String> urls = new ArrayList<>();
    for (String name : List.of("one", "two")) {
      EmbeddedBalsa balsa =
          closeLater(EmbeddedBalsa.builder().listen().flag("bcrypt-cost", "4").start());
      BalsaClient admin = balsa.client();
      admin.kv().put("name", name).await();
      admin.auth().addUser("root", "secret").await();
      admin.auth().addRole("root").await();
      admin.auth().grantRole("root", "root").await();
      admin.auth().enable().await();
      urls.add(urlOf(balsa));
    }
    String[] both = urls.toArray(String[]::new);

    awaitRefusal(closeLater(clientOf(both).user("root", "secret").build()), both);
  }

  @Test
  @Tag("extended")
  @Needs(Program.ETCD)
  void etcdIsToldFromAnotherClusterByItsId() {
    ClientTarget etcd = closeLater(Subjects.etcd());
    ClientTarget other = closeLater(Subjects.etcd());

    awaitRefusal(connect(etcd.endpoint(), other.endpoint()), etcd.endpoint(), other.endpoint());
  }
}
