package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.cluster.Relay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that began alone never serve side by side under one join list. */
class TwinsTest extends ServerCluster {

  private static final String REMEDY = "To give these data up and join the other, move ";

  /** Runs a server as a package does, with the IDs that all such servers have. */
  private void install(String name, int slot) {
    List<String> joining = List.copyOf(flags);
    flags.clear();
    start(
        name,
        slot,
        "--name=m1",
        "--initial-advertise-peer-urls=http://127.0.0.1:1",
        "--initial-cluster=m1=http://127.0.0.1:1");
    flags.addAll(joining);
    server(name);
  }

  private void installAndStop(String name, int slot, String value) {
    install(name, slot);
    if (!value.isEmpty()) {
      put(name, value);
    }
    server(name).close();
  }

  private void joinThreeOfWhichOneHasData() {
    installAndStop("a", 0, "");
    installAndStop("b", 1, "written");
    installAndStop("c", 2, "");
    assertEquals(cluster("a").clusterId(), cluster("b").clusterId());
    assertNotEquals(cluster("a").foundingId(), cluster("b").foundingId());
    start("b", 1);
    server("b");

    start("a", 0);
    start("c", 2);

    awaitVoters("a", "b", "c");
    assertEquals("written", get("a"));
  }

  @Test
  void aSecondServerWithDataStopsAndNamesTheRemedy() throws Exception {
    startTwoWithDataAndSeeTheSecondStop();
  }

  private void startTwoWithDataAndSeeTheSecondStop() throws Exception {
    installAndStop("a", 0, "of a");
    installAndStop("b", 1, "of b");
    start("a", 0);
    server("a");

    start("b", 1);

    String why = failureOf("b").getMessage();
    assertTrue(why.contains(REMEDY + directory.resolve("b")), why);
    assertEquals("of a", get("a"));
  }

  @Test
  @Tag("extended")
  void aTwinThatIsSlowToAnswerIsNotTakenForAbsent() throws Exception {
    installAndStop("a", 0, "of a");
    installAndStop("b", 1, "of b");
    start("a", 0, joinList(0));
    server("a");
    try (Relay relay = new Relay(peerPort(0))) {
      relay.delayOpening(Duration.ofSeconds(3));

      start("b", 1, joinList(1) + ",127.0.0.1:" + relay.port());

      assertTrue(failureOf("b").getMessage().contains(REMEDY));
    }
  }

  @Test
  @Tag("extended")
  void aStoppedTwinServesOnlyOnceTheOthersAreEmpty() throws Exception {
    flags.add(joinList(0, 1));
    startTwoWithDataAndSeeTheSecondStop();
    kill("a");

    start("b", 1);
    awaitReason("b", "has stopped for another founding of its cluster");

    wipe("a");
    start("a", 0);
    assertEquals("of b", get("a"));
  }

  @Test
  @Tag("extended")
  void unusedServersFromOneDiskImageBecomeOneCluster() throws IOException {
    installAndStop("a", 0, "");
    Path image = directory.resolve("a");
    try (Stream<Path> files = Files.walk(image)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve("b").resolve(image.relativize(file)));
      }
    }

    startThree();

    awaitVoters("a", "b", "c");
  }

  @Test
  @Tag("extended")
  void aStrayServerStopsNoMemberThatHasOtherVotersEvenWhileThatHasNoLeader() throws Exception {
    joinThreeOfWhichOneHasData();
    installAndStop("stray", 3, "of the stray");
    kill("a", "c");
    Eventually.until("no leader", () -> !cluster("b").status().hasLeader());
    kill("b");
    start("b", 1, joinList(0, 1, 2, 3));
    start("stray", 3, joinList(0, 1, 2, 3));
    awaitReason("b", "has not heard from a leader");

    start("a", 0);

    assertEquals("written", get("b"));
    server("stray").awaitTermination();
    start("stray", 3, joinList(0, 1, 2, 3));
    assertTrue(failureOf("stray").getMessage().contains(REMEDY));
    assertFalse(server("b").hasEnded());
  }
}
