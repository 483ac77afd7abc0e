package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** As {@link HealingAdviceTest}, for clusters without {@code --balsa-join}. */
@Tag("extended")
class ManualHealingAdviceTest extends HealingCluster {
  private final List<String> members = new ArrayList<>(ALL);

  @BeforeEach
  void useFixedMembers() {
    flags.clear();
    flags.add("--strict-reconfig-check=false");
  }

  private static int slot(String name) {
    return name.charAt(0) - 'a';
  }

  @Override
  void start(String name, int slot, String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.add("--initial-advertise-peer-urls=" + peerUrl(slot));
    all.add(
        members.stream()
            .map(each -> each + "=" + peerUrl(slot(each)))
            .collect(Collectors.joining(",", "--initial-cluster=", "")));
    super.start(name, slot, all.toArray(String[]::new));
  }

  private void add(String name) {
    try (BalsaClient client = BalsaClient.connect(server("c").endpoint())) {
      client.cluster().add(peerUrl(slot(name))).await();
    }
    members.add(name);
    start(name, slot(name), "--initial-cluster-state=existing");
    server(name);
  }

  /** The steps of {@code balsactl member rebuild}. */
  private void rebuild(String name) throws IOException {
    long id = cluster(name).memberId();
    kill(name);
    try (BalsaClient client = BalsaClient.connect(server("c").endpoint())) {
      client.cluster().remove(id).await();
    }
    members.remove(name);
    wipe(name);
    add(name);
  }

  @Test
  void theAlarmNamesALeaderThatDiffersAndGoesWithItsRebuild() throws Exception {
    startWithData("--balsa-leader-priority=a=2");
    server("a").close();
    CorruptionTest.falsify(data("a"), "k1");
    start("a", 0, "--corrupt-check-time=300ms");
    awaitStatus("c", "rebuild it with balsactl member rebuild");
    assertEquals(1, cluster("c").alarms().size());
    assertEquals(cluster("a").memberId(), cluster("c").alarms().get(0).memberId());
    server("a").close();
    rebuild("a");
    Eventually.until("the alarm to go", () -> cluster("c").alarms().isEmpty());
    awaitFullStrength();
    awaitHealthy("a", "b", "c");
  }

  @Test
  void twoDamagedVotersExitOnceMostVotersAreUndamaged() throws Exception {
    startWithData();
    damageTwoWhileRunning();
    awaitStatus("c", "add members until most voters are undamaged");
    Eventually.until("c to lead", () -> cluster("c").status().leader());
    add("d");
    add("e");
    Eventually.until("both to exit", () -> server("a").hasEnded() && server("b").hasEnded());
    rebuild("a");
    rebuild("b");
    awaitHealthy("a", "b", "c", "d", "e");
  }
}
