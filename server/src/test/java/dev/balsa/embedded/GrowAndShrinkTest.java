package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.MemberInfo;
import dev.balsa.client.Put;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An installation goes from one machine to three and back, by its settings and one call. */
@Timeout(180)
class GrowAndShrinkTest {

  private static final String SECRET = "6f1c0e5a9b7d42c38e0f5a1b2c3d4e5f";

  @TempDir Path directory;

  private final int[] ports = Ports.free(4);
  private final Said said = new Said();
  private final List<EmbeddedBalsa> instances = new ArrayList<>();

  @AfterEach
  void closeAll() {
    instances.parallelStream().forEach(EmbeddedBalsa::close);
  }

  private EmbeddedBalsa.Builder in(String name) {
    return EmbeddedBalsa.builder().directory(directory.resolve(name)).log(said);
  }

  private EmbeddedBalsa.Builder ofThree(String name, int slot) {
    String list =
        Arrays.stream(ports, 0, 3)
            .mapToObj(port -> "127.0.0.1:" + port)
            .collect(Collectors.joining(","));
    return in(name)
        .name(name)
        .join(list)
        .port(ports[slot])
        .clientPort(Ports.free())
        .joinSecretValue(SECRET)
        .flag("election-timeout", "500");
  }

  private EmbeddedBalsa begin(EmbeddedBalsa.Builder builder) {
    instances.add(builder.startAsync());
    return instances.getLast();
  }

  private EmbeddedBalsa start(EmbeddedBalsa.Builder builder) {
    return begin(builder).ready().join();
  }

  private static void put(EmbeddedBalsa balsa, String key) {
    balsa.client().kv().put(Put.of(key, "kept").idempotent()).await();
  }

  private static void assertHas(EmbeddedBalsa balsa, String... keys) {
    for (String key : keys) {
      assertTrue(balsa.client().kv().get(key).await().isPresent(), key);
    }
  }

  private static List<String> voters(EmbeddedBalsa balsa) {
    return balsa.client().cluster().members().await().stream()
        .filter(each -> !each.learner())
        .map(MemberInfo::name)
        .sorted()
        .toList();
  }

  /** The empty ones start first. */
  private List<EmbeddedBalsa> grow(String second, String third) {
    EmbeddedBalsa b = begin(ofThree(second, 1));
    EmbeddedBalsa c = begin(ofThree(third, 2).voters(3));
    EmbeddedBalsa a = start(ofThree("a", 0));
    Eventually.equal(List.of("a", second, third), () -> voters(a));
    return List.of(a, b.ready().join(), c.ready().join());
  }

  private void beginWithOneVoter() {
    try (EmbeddedBalsa alone = start(in("a").join("127.0.0.1:" + ports[3]).voters(1))) {
      put(alone, "first");
    }
  }

  private void awaitLine(String part) {
    Eventually.value(part, said::toString, all -> all.contains(part));
  }

  @Test
  void oneVoterGrowsToThreeAndShrinksThroughAMemberThatLeaves() {
    beginWithOneVoter();
    List<EmbeddedBalsa> three = grow("b", "c");
    assertHas(three.get(2), "first");
    ClusterAdmin leaving = new ClusterAdmin(three.get(0).client());
    String refusal =
        assertThrows(InvalidRequestException.class, () -> leaving.shrinkTo("d")).getMessage();
    assertTrue(
        refusal.contains("no member has the name \"d\"") && refusal.contains("(b)"), refusal);

    ClusterReport report = leaving.shrinkTo("b");
    assertEquals(List.of("b"), report.members().stream().map(each -> each.name()).toList());
    assertNotEquals("unreachable", report.members().getFirst().health());
    assertEquals(0, report.failuresTolerated());
    three.get(0).close();
    three.get(2).close();
    assertEquals(1, new ClusterAdmin(three.get(1).client()).shrinkTo("b").configuredVoters());
    put(three.get(1), "second");
    three.get(1).close();
    assertHas(start(in("b")), "first", "second");
  }

  @Test
  @Tag("extended")
  void aDirectoryAloneGrowsAndShrinksAgainAndAgainWhileRemovedMembersStayOut() {
    try (EmbeddedBalsa alone = start(in("a"))) {
      put(alone, "first");
    }
    List<EmbeddedBalsa> three = grow("b", "c");
    three.get(2).close();
    new ClusterAdmin(three.get(1).client()).shrinkTo("a");
    three.forEach(EmbeddedBalsa::close);

    EmbeddedBalsa b = begin(ofThree("b", 1));
    EmbeddedBalsa c = begin(ofThree("c", 2));
    try (EmbeddedBalsa a = start(ofThree("a", 0))) {
      assertThrows(RuntimeException.class, () -> b.ready().join());
      assertThrows(RuntimeException.class, () -> c.ready().join());
      awaitLine("so it has no vote and stays out; a ");
      put(a, "second");
      assertEquals(List.of("a"), voters(a));
    }
    b.close();
    c.close();
    three = grow("d", "e");
    new ClusterAdmin(three.get(0).client()).shrinkTo("a");
    three.forEach(EmbeddedBalsa::close);
    try (EmbeddedBalsa alone = start(in("a"))) {
      put(alone, "third");
      new ClusterAdmin(alone.client()).shrinkTo("m1");
    }
    assertHas(grow("f", "g").get(1), "first", "second", "third");
  }

  @Test
  @Tag("extended")
  void anOperatorsNumberStaysAndAMemberWithoutAVoteSaysWhoHasOne() {
    try (EmbeddedBalsa alone = start(in("a").join("127.0.0.1:" + ports[3]).voters(1))) {
      new ClusterAdmin(alone.client()).setVoters(1);
    }
    EmbeddedBalsa a = start(ofThree("a", 0));
    EmbeddedBalsa b = start(ofThree("b", 1));
    EmbeddedBalsa c = start(ofThree("c", 2));
    awaitLine("with 3 voters it would survive one failure: run balsactl cluster set-voters 3");
    assertEquals(List.of("a"), voters(a));

    a.close();
    String voter = voters(b).getFirst();
    (voter.equals("b") ? c : b).close();
    (voter.equals("b") ? b : c).close();
    String message =
        assertThrows(
                RuntimeException.class, ofThree("a", 0).startTimeout(Duration.ofSeconds(3))::start)
            .getMessage();
    assertTrue(message.contains("has no vote") && message.contains("(" + voter + ") at"), message);
    assertFalse(message.contains("start in parallel"), message);
  }

  @Test
  void aListThatIsTooShortToFoundAClusterSaysHowToStartAlone() {
    begin(in("a").join("127.0.0.1:" + ports[0]));
    awaitLine("can never found a cluster: that takes 3 members, and it leads to 1");
    awaitLine("To start alone, set voters(1)");
  }
}
