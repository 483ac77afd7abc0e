package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.Put;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.BalsaServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application whose cluster has no quorum learns that, and which members are missing. */
@Timeout(120)
class LostQuorumTest {

  private static final Duration TIMEOUT = Duration.ofMillis(500);

  @TempDir Path directory;

  private final int[] ports = Ports.free(3);
  private final List<EmbeddedBalsa> instances = new ArrayList<>();

  @AfterEach
  void closeAll() {
    instances.parallelStream().forEach(EmbeddedBalsa::close);
  }

  /** The first two instances vote. */
  private EmbeddedBalsa start(int index, Said log) throws IOException {
    Path secret = directory.resolve("secret-" + index);
    EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .join("127.0.0.1:" + ports[0], "127.0.0.1:" + ports[1])
            .voters(2)
            .port(ports[index])
            .name("app-" + index)
            .joinSecret(Files.writeString(secret, "0123456789abcdef".repeat(4)))
            .clientPort(-1)
            .flag("election-timeout", "500")
            .directory(directory.resolve("app-" + index))
            .log(log)
            .startAsync();
    instances.add(balsa);
    return balsa;
  }

  private static List<String> linesWith(String words, Said log) {
    return log.lines().stream().filter(line -> line.contains(words)).toList();
  }

  private String lossOf(int index) {
    return "no quorum: 1 of 2 voters available, 2 needed; missing: app-%d at http://127.0.0.1:%d (unreachable)"
        .formatted(index, ports[index]);
  }

  @Test
  @Tag("extended")
  void theExceptionAndOneLineOfTheLogNameTheMissingMember() throws IOException {
    Said log = new Said();
    EmbeddedBalsa survivor = start(0, log);
    EmbeddedMember other = start(1, new Said()).ready().join().member(0);
    survivor.ready().join().client().kv().put("stock", "10").await();
    assertEquals(List.of("http://127.0.0.1:" + ports[0]), survivor.client().endpoints());
    assertEquals(List.of(), linesWith("starting pre-vote", log));

    other.stop();
    Eventually.until("the loss is logged", () -> !linesWith(lossOf(1), log).isEmpty());
    try (BalsaClient client = survivor.clientBuilder().requestTimeout(TIMEOUT).build()) {
      // However long the outage has lasted, a request waits for its end.
      assertThrows(
          BalsaException.class,
          client.locks().tryAcquire("job", Duration.ofSeconds(10), TIMEOUT.dividedBy(2))::await);
      String written =
          assertThrows(BalsaException.class, client.kv().put("stock", "9")::await).getMessage();
      assertTrue(written.endsWith(lossOf(1)) && !written.contains(".balsa"), written);
      String waited =
          assertThrows(BalsaException.class, client.kv().get("stock")::await).getMessage();
      assertTrue(waited.endsWith(lossOf(1)) && !waited.contains(".balsa"), waited);
    }
    assertEquals(1, survivor.client().kv().get(Get.key("stock").serializable()).await().count());

    other.start();
    Eventually.until(
        "the recovery is logged", () -> !linesWith("has a quorum again", log).isEmpty());
    survivor.client().kv().put(Put.of("stock", "9").idempotent()).await();
    assertEquals(1, linesWith("no quorum", log).size(), log::toString);
  }

  @Test
  @Tag("extended")
  void anObserverSaysSoWhetherTheLeaderOrAFollowerIsMissing() throws IOException {
    start(0, new Said());
    start(1, new Said()).ready().join();
    Said log = new Said();
    start(2, log).ready().join();
    int outages = 0;
    for (boolean leader : List.of(true, false)) {
      Eventually.until(
          "a leader", () -> instances.stream().anyMatch(each -> each.member(0).isLeader()));
      int index = instances.get(0).member(0).isLeader() == leader ? 0 : 1;
      int count = ++outages;
      instances
          .get(index)
          .member(0)
          .lifecycle()
          .stop(BalsaServer::closeWithCluster); // keeps its vote
      Eventually.value(
          "the losses are logged", () -> linesWith("no quorum", log).size(), seen -> seen == count);
      String loss = lossOf(index).replace("no quorum: ", "no quorum: this member has no vote; ");
      assertTrue(linesWith("no quorum", log).get(count - 1).startsWith(loss), log::toString);
      instances.get(index).member(0).start();
      Eventually.value(
          "the recoveries are logged",
          () -> linesWith("has a quorum again", log).size(),
          seen -> seen == count);
    }
  }

  @Test
  @Tag("extended")
  void aClientInAnotherProcessSaysWhichServersHaveNoLeader() {
    EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(2).listen().start();
    instances.add(balsa);
    List<String> urls = balsa.endpoints();
    balsa.member(1).stop();
    try (BalsaClient client =
        BalsaClient.builder()
            .endpoints(String.join(",", urls))
            .requestTimeout(Duration.ofSeconds(5))
            .build()) {
      String message =
          assertThrows(BalsaException.class, client.kv().put("a", "1")::await).getMessage();
      String servers =
          Stream.of(urls.get(0) + " has no leader", urls.get(1) + " is unreachable")
              .sorted()
              .collect(Collectors.joining(", "));
      assertTrue(message.endsWith("no quorum: " + servers), message);
    }
  }
}
