package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** A mirror makes an expiring key permanent only if it is told to. */
class MirroredLeasesTest {

  private static final String UNTIL_EQUAL = "--until-equal";
  private static final String SKIP = "--expiring-keys=skip";

  private static EmbeddedBalsa source;
  private static EmbeddedBalsa destination;

  private String prefix;

  @BeforeAll
  static void start() {
    source = EmbeddedBalsa.builder().listen().start();
    destination = EmbeddedBalsa.builder().listen().start();
  }

  @AfterAll
  static void stop() {
    source.close();
    destination.close();
  }

  @BeforeEach
  void putPermanentKeys(TestInfo test) {
    prefix = test.getTestMethod().orElseThrow().getName() + "/";
    put("a");
    put("z");
  }

  private void put(String name) {
    source.client().kv().put(prefix + name, "value").await();
  }

  private void putExpiring(String name) {
    source.client().kv().put(Put.of(prefix + name, "value").withTtl(Duration.ofHours(1))).await();
  }

  /** Its pages have two keys. */
  private Ctl.Running mirror(String... flags) {
    String to = destination.endpoints().get(0);
    Stream<String> command = Stream.of("make-mirror", to, "--prefix", prefix, "--max-txn-ops=3");
    return new Ctl(source.endpoints().get(0))
        .start(Map.of(), "", Stream.concat(command, Stream.of(flags)).toArray(String[]::new));
  }

  private List<String> copies() {
    return destination.client().kv().get(Get.prefix(prefix)).await().kvs().stream()
        .map(KeyValue::keyText)
        .map(key -> key.substring(prefix.length()))
        .toList();
  }

  private void assertRefused(Output output, String name) {
    assertEquals(1, output.exit(), output::toString);
    assertTrue(output.err().contains(prefix + name + " has a lease"), output::err);
    assertTrue(output.err().contains(SKIP), output::err);
    assertFalse(output.out().contains("equal"), output::out);
  }

  private void assertEqual(Output output, String... names) {
    assertTrue(output.exit() == 0 && output.out().contains("equal"), output::toString);
    assertFalse(output.out().contains("up to revision 0"), output::out);
    assertEquals(List.of(names), copies());
  }

  @Test
  void theFirstCopyStopsAtAnExpiringKeyAndGoesOnWithoutIt() {
    put("b");
    putExpiring("lock");
    putExpiring("session");
    assertRefused(mirror(UNTIL_EQUAL).end(), "lock");
    assertEquals(List.of("a", "b"), copies());

    assertEqual(mirror(UNTIL_EQUAL, SKIP).end(), "a", "b", "z");
  }

  @Test
  void aRunningMirrorStopsAtAnExpiringKey() {
    Ctl.Running running = mirror();
    Eventually.equal(List.of("a", "z"), this::copies);
    putExpiring("lock");
    assertRefused(running.end(), "lock");
    assertEquals(List.of("a", "z"), copies());
  }

  @Test
  void aSkippedKeyHasACopyOnlyWhileItHasNoLease() {
    Ctl.Running running = mirror(SKIP);
    Eventually.equal(List.of("a", "z"), this::copies);
    putExpiring("a");
    Eventually.equal(List.of("z"), this::copies);
    put("a");
    Eventually.equal(List.of("a", "z"), this::copies);
    assertEquals(0, running.interrupt().exit());
  }

  @Test
  void thePermanentCopiesOfAnEarlierRunDoNotPassForEqual() {
    putExpiring("session");
    assertEqual(mirror(UNTIL_EQUAL, "--expiring-keys=permanent").end(), "a", "session", "z");

    assertRefused(mirror(UNTIL_EQUAL).end(), "session");
    assertEqual(mirror(UNTIL_EQUAL, SKIP).end(), "a", "z");
  }
}
