package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.MemberInfo;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.programs.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applications that observe a cluster outside of their JVM. */
@Timeout(180)
class ObserverOfTest {

  @TempDir private static Path data;

  private static EmbeddedBalsa cluster;

  @BeforeAll
  static void startCluster() {
    cluster = listeningCluster().directory(data).start();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static EmbeddedBalsa.Builder listeningCluster() {
    String peerUrl = "http://127.0.0.1:" + Ports.free(1)[0];
    return EmbeddedBalsa.builder()
        .listen()
        .flag("listen-peer-urls", peerUrl)
        .flag("initial-advertise-peer-urls", peerUrl)
        .flag("bcrypt-cost", "4");
  }

  private static EmbeddedBalsa.Builder observer() {
    return EmbeddedBalsa.builder().observerOf(cluster.endpoints().get(0));
  }

  private static List<MemberInfo> observers() {
    return cluster.client().cluster().members().await().stream()
        .filter(MemberInfo::learner)
        .toList();
  }

  private static String get(EmbeddedBalsa balsa, String key) {
    return balsa.client().kv().get(key).await().orElseThrow().valueText();
  }

  @Test
  void readsWatchesAndWritesWorkInTheApplicationAndNothingRemainsAfterwards() throws Exception {
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Said output = new Said();
    try (EmbeddedBalsa observer = observer().log(output).start()) {
      assertTrue(
          output.lines().stream().anyMatch(line -> line.startsWith("follows a leader")),
          "connections log where the members do");
      assertEquals(1, observers().size());
      assertEquals(List.of(), observers().get(0).clientUrls());
      try (Watcher watcher =
          observer
              .client()
              .watches()
              .listen(
                  Watch.key("a"),
                  batch -> batch.events().forEach(each -> seen.add(each.kv().valueText())))) {
        long unused = watcher.started().await();
        for (int i = 0; i < 20; i++) {
          cluster.client().kv().put("a", "v" + i).await();
          assertEquals("v" + i, get(observer, "a"), "reads are linearizable");
          assertEquals("v" + i, seen.poll(20, TimeUnit.SECONDS));
        }
      }
      observer.client().kv().put("b", "forwarded").await();
      assertEquals("forwarded", get(cluster, "b"));
      assertThrows(IllegalStateException.class, observer::endpoints);
    }
    assertEquals(List.of(), observers());
  }

  @Test
  void anObserverWithADirectoryStaysAMemberAndContinues(@TempDir Path directory) {
    EmbeddedBalsa.Builder builder = observer().directory(directory);
    cluster.client().kv().put("d", "1").await();
    long id;
    try (EmbeddedBalsa observer = builder.start()) {
      assertEquals("1", get(observer, "d"));
      id = observer.member(0).id();
    }
    cluster.client().kv().put("d", "2").await();
    try (EmbeddedBalsa observer = builder.start()) {
      assertEquals("2", get(observer, "d"));
      assertEquals(id, observer.member(0).id());
      assertEquals(1, observers().size());
      var unused = cluster.client().cluster().remove(id).await();
    }
    try (EmbeddedBalsa observer = builder.start()) {
      assertEquals("2", get(observer, "d"), "an observer that was removed joins again");
      assertTrue(
          Files.isDirectory(directory.resolve("removed-" + Long.toHexString(id) + "/member/store")),
          "its data may be the last copy");
      assertNotEquals(id, observer.member(0).id());
      var unused = cluster.client().cluster().remove(observer.member(0).id()).await();
    }
    try (EmbeddedBalsa other = EmbeddedBalsa.builder().listen().start()) {
      EmbeddedBalsa.Builder elsewhere =
          EmbeddedBalsa.builder().directory(directory).observerOf(other.endpoints().get(0));
      String refusal = assertThrows(UncheckedIOException.class, elsewhere::start).getMessage();
      assertTrue(refusal.contains("belongs to another cluster"), refusal);
    }
  }

  @Test
  void anObserverWithEncryptedDataContinues(@TempDir Path directory) throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "a1".repeat(32));
    EmbeddedBalsa.Builder builder =
        observer()
            .directory(directory.resolve("data"))
            .flag("balsa-encryption-key-file", key.toString());
    long id;
    try (EmbeddedBalsa observer = builder.start()) {
      id = observer.member(0).id();
    }
    try (EmbeddedBalsa observer = builder.start()) {
      assertEquals(id, observer.member(0).id());
    } finally {
      var unused = cluster.client().cluster().remove(id).await();
    }
  }

  @Test
  void aClusterThatKeepsItsDataOnTheHeapCanBeObserved() {
    try (EmbeddedBalsa onTheHeap = listeningCluster().start()) {
      onTheHeap.client().kv().put("h", "1").await();
      try (EmbeddedBalsa observer =
          EmbeddedBalsa.builder().observerOf(onTheHeap.endpoints().get(0)).start()) {
        assertEquals("1", get(observer, "h"));
      }
    }
  }

  @Test
  void anObserverReusesAMembershipFromAnOperatorOrItsPredecessor() {
    String url = "http://127.0.0.1:" + Ports.free(1)[0];
    long id = cluster.client().cluster().addObserver(url).await().id();
    EmbeddedBalsa.Builder builder = observer().flag("initial-advertise-peer-urls", url);
    EmbeddedBalsa killed = builder.start();
    assertEquals(id, killed.member(0).id());
    killed.member(0).stop(); // as if the process had been killed: the cluster still lists it
    try (EmbeddedBalsa next = builder.start()) {
      assertEquals(List.of(next.member(0).id()), observers().stream().map(MemberInfo::id).toList());
    } finally {
      killed.close();
    }
    assertEquals(List.of(), observers());
  }

  @Test
  void anObserverCanRejoinRightAfterLeaving() {
    String url = "http://127.0.0.1:" + Ports.free(1)[0];
    for (int i = 0; i < 3; i++) {
      long id = cluster.client().cluster().addObserver(url).await().id();
      var unused = cluster.client().cluster().remove(id).await();
    }
    assertEquals(List.of(), observers());
  }

  @Test
  void applicationsMayStartAtTheSameTime() throws Exception {
    List<CompletableFuture<EmbeddedBalsa>> starting = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      starting.add(CompletableFuture.supplyAsync(() -> observer().start()));
    }
    for (CompletableFuture<EmbeddedBalsa> each : starting) {
      each.get().close();
    }
    assertEquals(List.of(), observers());
  }

  @Test
  void aClusterThatDoesNotAnswerIsNamedInTheError() {
    String nowhere = "http://127.0.0.1:" + Ports.free(1)[0];
    EmbeddedBalsa.Builder builder =
        EmbeddedBalsa.builder()
            .observerOf(
                BalsaClient.builder().endpoints(nowhere).requestTimeout(Duration.ofMillis(200)));
    String error = assertThrows(UncheckedIOException.class, builder::start).getMessage();
    assertTrue(error.startsWith("cannot join the cluster: ") && error.contains(nowhere), error);
    assertThrows(IllegalArgumentException.class, () -> observer().members(3).start());
    assertThrows(IllegalArgumentException.class, () -> observer().breakable().start());
  }

  @Test
  void theObserversClientHasTheUserThatJoined() {
    BalsaClient admin = cluster.client();
    admin.auth().addUser("root", "secret").await();
    admin.auth().addRole("root").await();
    admin.auth().grantRole("root", "root").await();
    admin.auth().enable().await();
    BalsaClient.Builder root =
        BalsaClient.builder().endpoints(cluster.endpoints().get(0)).user("root", "secret");
    try (BalsaClient remote = root.build()) {
      try (EmbeddedBalsa observer = EmbeddedBalsa.builder().observerOf(root).start()) {
        observer.client().kv().put("u", "1").await();
        assertEquals("1", get(observer, "u"));
      } finally {
        remote.auth().disable().await();
      }
    }
  }

  @Test
  void closingCancelsAJoinThatWaitsForTheCluster() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      BalsaClient.Builder unanswered =
          BalsaClient.builder()
              .endpoints("http://127.0.0.1:" + silent.getLocalPort())
              .requestTimeout(Duration.ofHours(1));
      EmbeddedBalsa observer =
          EmbeddedBalsa.builder().observerOf(unanswered).log(new Said()).startAsync();
      silent.accept().close(); // the join has begun
      CompletableFuture.runAsync(observer::close).get(30, TimeUnit.SECONDS);
      assertEquals(EmbeddedState.STOPPED, observer.state());
    }
  }
}
